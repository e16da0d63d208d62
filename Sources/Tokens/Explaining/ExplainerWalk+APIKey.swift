internal import HashTreeCollections
internal import TrustStore

extension ExplainerWalk {
    /// Says when a revocation or a hold was created, by whom, and why.
    func cause(at time: Int64, by author: String, reason: String?) -> String {
        let name: String? = view.name(ofActor: author)
        var text = "at \(Self.instant(time)) by \(Self.shown(author))"
        if let name { text += " (\(Self.shown(name)))" }
        if let reason { text += ", reason \(Self.shown(reason))" }
        return text
    }

    /// Adds the steps that replace the checks of a JWT's header and signature. Returns nil if the key is not found.
    mutating func checkAPIKey(_ lookup: APIKeyLookup) -> VerifiedToken? {
        if case .wrongChecksum = lookup {
            fail(
                .form, .malformed, "the text has the form of an API key, but its checksum is wrong",
                hint: "the key was mistyped or damaged; copy it again")
            return nil
        }
        pass(.form, "an API key")
        for check in [Explanation.Check.header, .algorithm, .signature] { skip(check, "an API key is not signed") }
        switch lookup {
        case .found(let token, let record):
            let name: String = "the key \(Self.shown(record.name)) (ID \(record.id))"
            let isPrevious: Bool = token.apiKey?.previousSecret != nil
            pass(
                .key, isPrevious ? "a previous secret of \(name), which a rotation replaced" : "the secret of \(name)"
            )
            found(.apiKey(id: record.id, isSecretReplaced: isPrevious))
            return token
        case .replaced(let record):
            fail(
                .key, .unknownKey,
                "a rotation replaced this secret of the key \(Self.shown(record.name)) (ID \(record.id))",
                hint: "use the key's new secret")
            found(.apiKey(id: record.id, isSecretReplaced: true))
        case .unknown, .wrongChecksum:
            if failDeletedKey(at: .key, .unknownKey) { return nil }
            fail(
                .key, .unknownKey, "no stored API key has this secret",
                hint: "the key is incomplete, was rotated, was deleted after it expired, or belongs to another cluster")
        }
        return nil
    }
}

extension TokenExplainer {
    /// Explains what would happen to the stored JWT with this ID, or to the current secret of the API key. Nil if the ID
    /// belongs to neither a stored token nor a revoked one.
    package static func explain(id: String, in view: TokenView, now: Int64, expecting expectation: Expectation)
        -> Explanation?
    {
        var walk = ExplainerWalk(token: [], view: view, wallClock: now, now: now, expectation: expectation)
        if let record: NamedTokenRecord = view.state.namedTokens[id] {
            guard let token: VerifiedToken = StoredTokenRules.token(of: record, in: view, at: now) else {
                walk.fail(.key, .keyRetired, "the key that signed the token is retired or removed")
                return walk.explanation
            }
            let kind: String = record.apiKey == nil ? "token" : "key"
            walk.pass(
                .key, "the ID of the \(kind) \(ExplainerWalk.shown(record.name))",
                hint: "no secret was checked, and the caller may be sending another one")
            walk.applyRules(to: token, fault: nil)
            return walk.explanation
        }
        guard let record: RevocationRecord = view.state.revokedTokens[id] else { return nil }
        let cause: String = walk.cause(at: record.createdAt, by: record.createdBy, reason: record.reason)
        walk.fail(.revocation, .tokenRevoked, "the token was revoked by entry \(record.id) \(cause)")
        walk.found(.revocation(id: record.id))
        return walk.explanation
    }
}

extension TokenView {
    /// The name of the certificate or the OAuth client that has this ID.
    func name(ofActor id: String) -> String? {
        state.certificateEntry(everNamed: id)?.name ?? state.oauthClients[id]?.name
    }
}
