internal import TrustStore

extension ExplainerWalk {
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
            let isPrevious: Bool = record.apiKey?.hash != APIKeyHash(ofKey: self.token.span)
            pass(
                .key, isPrevious ? "the previous secret of \(name), which a rotation replaced" : "the secret of \(name)"
            )
            return token
        case .replaced(let record):
            fail(
                .key, .unknownKey,
                "a rotation replaced this secret of the key \(Self.shown(record.name)) (ID \(record.id))",
                hint: "use the key's new secret")
        case .unknown, .wrongChecksum:
            fail(
                .key, .unknownKey, "no stored API key has this secret",
                hint: "the key is incomplete, was deleted or rotated, or belongs to another cluster")
        }
        return nil
    }
}
