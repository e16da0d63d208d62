package import TrustStore

extension TokenView {
    /// The revocation that a secret has left behind, if no stored key has that secret any more.
    package func revocation(ofDeletedSecret text: String) -> RevocationRecord? {
        guard apiKey(withSecret: text) == nil else { return nil }
        return APIKeyHash.candidates(ofSecret: text).lazy.compactMap { [state] in state.revokedTokens[$0.tokenID] }
            .first
    }
}

extension ExplainerWalk {
    /// Explains a secret whose key was deleted. Returns false for any other text.
    ///
    /// - Parameter reason: The verifier's, which treats the secret like any unknown text.
    mutating func failDeletedKey(at check: Explanation.Check, _ reason: RejectionReason) -> Bool {
        guard let record = view.revocation(ofDeletedSecret: String(decoding: token, as: UTF8.self)) else {
            return false
        }
        var detail: String = "this secret belonged to an API key, and was revoked"
        if namesDeletions {
            let cause: String = cause(at: record.createdAt, by: record.createdBy, reason: record.reason)
            detail += " under the ID \(record.tokenID) by entry \(record.id) \(cause)"
        }
        fail(check, reason, detail, hint: "a deleted or revoked secret cannot be restored; use a new one")
        return true
    }
}
