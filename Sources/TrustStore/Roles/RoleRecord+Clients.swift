import HashTreeCollections

/// Decides which OAuth clients a role may have.
extension RoleRecord {
    /// The rule for a client, both when it is created or edited and whenever it or one of its tokens is used.
    func checkCovers(_ client: NewOAuthClient) throws(CommandRefusal) {
        try require(.clients)
        let audiences: [String] = client.audiences ?? []
        try checkGrant(subject: client.chosenID ?? client.id, scopes: client.scopes, audiences: audiences)
        // As text, the pattern `**` would match the narrower pattern `*`.
        if let pattern: String = audiences.first(where: { $0.contains("*") && !limits.audiences.contains($0) }) {
            throw refusal(
                "the audience pattern \(Self.text(of: [pattern])) must be one of \(Self.text(of: limits.audiences))")
        }
    }

    package func covers(_ record: OAuthClientRecord) -> Bool { (try? checkCovers(record.client)) != nil }

    /// Whether the role may remove a client after a leak. It need not have created one that is within its limits.
    package func mayRevoke(_ record: OAuthClientRecord) -> Bool {
        guard allows(.revoke), let id: String = record.chosenID else { return false }
        let fits: Void? = try? checkGrant(subject: id, scopes: record.scopes, audiences: record.audiences ?? [])
        return record.roleID == self.id || fits != nil
    }

    /// The rule for the values that a role sets. Nil stands for a value that it leaves alone.
    func checkClientSettings(name: String?, exchangeFrom: [String]?, claims: ClientClaims?) throws(CommandRefusal) {
        if let name { try check(name, among: limits.subjects, "name") }
        guard exchangeFrom == nil, claims == nil else {
            throw refusal("fixed claims and exchange_from require the admin scope")
        }
    }

    /// The refusal does not disclose whether another client has this ID.
    func ownClient(_ id: String, in state: TrustState) throws(CommandRefusal) -> OAuthClientRecord {
        try require(.clients)
        guard let record: OAuthClientRecord = state.oauthClients[id], record.roleID == self.id else {
            throw refusal("only clients that were created through this role can be changed")
        }
        return record
    }
}

extension TrustState {
    /// False if the client was created through a role that no longer covers it.
    package func isWithinItsRole(_ client: OAuthClientRecord) -> Bool {
        guard let id: String = client.roleID else { return true }
        return roles[id]?.covers(client) ?? false
    }
}
