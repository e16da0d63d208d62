/// The lists that limit the audiences of OAuth clients and issuer rules. A missing list is stored as nil.
package enum ClientAudiences {
    /// Rejects `exchange_from` without a list of audiences. A client without that list may name any audience, so
    /// `exchange_from` would give it tokens of users for every service.
    static func check(audiences: [String]?, exchangeFrom: [String]?) throws(CommandRefusal) {
        guard exchangeFrom == nil || audiences != nil else { throw CommandRefusal(.exchangeNeedsAudiences) }
    }
}

extension TrustState {
    /// Whether a client without a list of audiences gets tokens only for the cluster itself.
    package var requiresClientAudiences: Bool { cluster?.settings.clientAudiences == ClusterSettings.audienceRequired }
}
