import HashTreeCollections

/// The audiences with a special meaning, and the rules for the audiences that a new credential must name.
package enum Audiences {
    /// Stands for the cluster's issuer URL. No token has it, because another cluster would accept that token too.
    package static let cluster: String = "@cluster"
    /// The pattern that matches every audience.
    package static let any: String = "**"

    /// Rejects `exchange_from` without a list of audiences. Below feature level 9, such a client may name any audience.
    static func check(audiences: [String]?, exchangeFrom: [String]?) throws(CommandRefusal) {
        guard exchangeFrom == nil || audiences != nil else { throw CommandRefusal(.exchangeNeedsAudiences) }
    }

    /// Applications use the names read, write and sign too, so these scopes do not imply the cluster, as admin does.
    package static func areRequired(forScopes scopes: [String]) -> Bool {
        !scopes.contains(BuiltInScopes.admin) && scopes.contains(where: BuiltInScopes.all.contains)
    }

    /// The rule that `areRequired` enforces, as the end of a sentence about the field.
    package static let requirement: String =
        "is required with the scopes read, write and sign; name the service, or \(cluster) for Credence's own API"
}

extension TrustState {
    /// The audiences of a token, with the issuer URL in place of `Audiences.cluster`.
    package func resolved(audiences: [String]) -> [String] {
        guard audiences.contains(Audiences.cluster), let issuer: String = cluster?.issuer else { return audiences }
        return audiences.filter { $0 != issuer }.map { $0 == Audiences.cluster ? issuer : $0 }
    }

    /// A list of audiences to store. Members of version 0.8.0 do not know `Audiences.cluster`.
    package func stored(audiences: [String]) -> [String] {
        supports(.namedAccess) ? audiences : resolved(audiences: audiences)
    }

    /// Whether a missing list allows any audience. Below feature level 9, the setting `client_audiences` decides.
    package var allowsUnlistedAudiences: Bool {
        !supports(.namedAccess) && cluster?.settings.clientAudiences != ClusterSettings.audienceRequired
    }

    /// The client's list, or the one that it has implicitly.
    package func audiences(of client: OAuthClientRecord) -> [String] {
        client.audiences ?? [allowsUnlistedAudiences ? Audiences.any : Audiences.cluster]
    }
}

extension Step {
    /// Gives each client without a list the one that it has had implicitly. This precedes feature level 9.
    mutating func listAudiencesOfClients() {
        for var record in state.oauthClients.values.sorted(by: { $0.id < $1.id }) where record.audiences == nil {
            record.client.audiences = state.audiences(of: record)
            record.version = index
            put(record)
        }
    }
}
