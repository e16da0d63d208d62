internal import Crypto
internal import HashTreeCollections
package import JOSE
internal import Notation
package import TrustStore

/// A token just made, with what its owner needs to know.
package struct MintedToken: Sendable {
    package let token: String
    /// The `jti`.
    package let id: String
    package let keyID: String
    package let subject: String
    package let scopes: [String]
    package let audiences: [String]
    package let issuedAt: Int64
    package let expiresAt: Int64

    /// What `POST /1.0/tokens` answers with.
    package var json: JSON {
        ["token": .string(token), "id": .string(id), "key_id": .string(keyID), "expires_at": .integer(expiresAt)]
    }
}

/// A token that is not signed yet.
package struct TokenDraft: Sendable {
    let claims: JSONObject
    let type: String
    let key: JWSSigningKey
    package let id: String
    package let subject: String
    package let scopes: [String]
    package let issuedAt: Int64
    package let expiresAt: Int64
    /// Lower hexadecimal SHA-256 of the certificate that alone may present the token.
    package let certificateFingerprint: String?
    let audiences: [String]
    package let trace: IssuanceTrace
    /// For `RecordToken.originClaims`.
    let hasOrigin: Bool

    package var keyID: String { key.keyID }
}

extension MintedToken: CustomStringConvertible, CustomReflectable {
    /// Without the token itself, which then cannot slip into a log or a failure's text.
    package var description: String { "MintedToken(id: \(id))" }
    package var customMirror: Mirror { Mirror(self, children: []) }
}

/// Makes tokens that every member of the cluster accepts at once, since each has the keys already.
package enum TokenMinter {
    /// Below `JWSCompact.bytesMax`, because many proxies reject longer tokens.
    package static let tokenBytesMax = 8_192

    static let tokenIDByteCount = 16

    /// - Parameter now: the cluster's time, as this member knows it.
    package static func mint(
        _ request: MintRequest, in view: TokenView, now: Int64
    ) throws(MintError) -> MintedToken {
        try sign(try draft(request, in: view, now: now), statusIndex: nil, in: view)
    }

    /// All of a token but its signature, so that a named one can be put on record first.
    package static func draft(_ request: MintRequest, in view: TokenView, now: Int64) throws(MintError) -> TokenDraft {
        guard let cluster = view.state.cluster else { throw .noCluster }
        try TokenClock.checkCanDate(now, in: view)
        let issuedAt = now
        let thumbprint: [UInt8]?
        do {
            try request.check(lifetimeSecondsMax: cluster.settings.tokenSecondsMax)
            thumbprint = try request.certificateThumbprint()
        } catch {
            throw .invalid(error)
        }
        let usualSeconds = cluster.settings.tokenSecondsDefault
        let defaultSeconds = request.roleID.flatMap { view.state.roles[$0] }?.lifetime(default: usualSeconds) ?? usualSeconds
        let expiresAt = min(issuedAt + (request.lifetimeSeconds ?? defaultSeconds), request.expiresAtMax ?? .max)
        let notBeforeAt = request.notBeforeAt ?? issuedAt
        guard notBeforeAt >= 0, notBeforeAt < expiresAt else {
            throw .invalid(JSONFieldError(field: "not_before", "must be a Unix time in seconds that is before the token expires"))
        }
        let key = try signingKey(for: request.algorithm, in: view, at: issuedAt)
        let id = Base64URL.encode(SecureRandom.bytes(tokenIDByteCount))
        var claims: JSONObject = ["iss": .string(cluster.issuer), "sub": .string(request.subject)]
        let isAccessToken = request.type == .accessToken
        let audiences = request.audiences.isEmpty && isAccessToken ? [cluster.issuer] : request.audiences
        if !audiences.isEmpty { claims["aud"] = audiences.count == 1 ? .string(audiences[0]) : .strings(audiences) }
        claims["iat"] = .integer(issuedAt)
        claims["nbf"] = .integer(notBeforeAt)
        claims["exp"] = .integer(expiresAt)
        claims["jti"] = .string(id)
        claims["scope"] = .string(ScopeSet(request.scopes).text)
        claims["Allow"] = .strings(request.scopes)
        if let thumbprint { claims["cnf"] = ["x5t#S256": .string(Base64URL.encode(thumbprint))] }
        if let client = request.client {
            let clientID: String = client.chosenID ?? client.id
            claims["client_id"] = .string(clientID)
            if client.chosenID != nil { claims[TokenIdentity.clientClaim] = .string(client.id) }
            claims[AuthorityClient.claim] = client.certificates
            // RFC 8693 §4.1: who acts for the subject, where that is somebody else.
            if clientID != request.subject { claims["act"] = ["sub": .string(clientID)] }
            if !client.parentTokenIDs.isEmpty {
                claims["parent_jti"] = .strings(client.parentTokenIDs)
                claims["parent_kid"] = .strings(client.parentKeyIDs)
                if !client.parentClients.isEmpty { claims["parent_client"] = .strings(client.parentClients) }
                if let issuedAt = client.parentIssuedAt { claims["parent_iat"] = .integer(issuedAt) }
                let changed = client.parentAudiences.members.filter { $0.value != .strings(audiences) }
                if !changed.isEmpty { claims[VerifiedToken.parentAudiencesClaim] = .object(JSONObject(uniqueMembers: changed)) }
            }
        }
        let people: [String] = request.client?.parentPeople ?? request.people
        if !people.isEmpty { claims[TokenLineage.peopleClaim] = .strings(people) }
        if isAccessToken, request.client == nil { claims["client_id"] = .string(request.subject) }
        // Merging takes quadratic time, so claims that cannot fit after base64 encoding are rejected first.
        guard request.claims.isEmpty || JSON.object(request.claims).encoded().count <= tokenBytesMax / 4 * 3 else { throw .tooLarge }
        for member in request.claims.members { claims[member.name] = member.value }
        try request.addRoleClaims(to: &claims, audiences: audiences, issuedAt: issuedAt, expiresAt: expiresAt, in: view)
        let trace = request.client?.parentTrace.merging(request.trace) ?? request.trace
        try view.checkCanIssue(with: trace)
        if !trace.isEmpty { claims[Principal.traceClaim] = trace.json }
        try checkIsAlive(claims, keyID: key.keyID, in: view, at: issuedAt)
        return TokenDraft(
            claims: claims, type: request.type.rawValue, key: key, id: id, subject: request.subject,
            scopes: request.scopes, issuedAt: issuedAt, expiresAt: expiresAt, certificateFingerprint: thumbprint.map(Hex.encode),
            audiences: audiences, trace: trace, hasOrigin: request.client != nil || !people.isEmpty)
    }

    /// - Parameters:
    ///   - statusIndex: the place in the status lists that the record got; nil for a token that is not on record.
    ///   - url: where the cluster's documents are, the status lists among them; nil for its issuer.
    ///   - view: in which the key must still sign.
    package static func sign(_ draft: TokenDraft, statusIndex: Int64?, documentsAt url: String? = nil, in view: TokenView) throws(MintError) -> MintedToken {
        guard let record = view.state.signingKeys[draft.keyID], record.state == .active || record.state == .retiring else {
            throw .noActiveKey(draft.key.algorithm)
        }
        var claims = draft.claims
        if let statusIndex, let cluster = view.state.cluster { claims["status"] = StatusList.claim(statusIndex, at: url ?? cluster.issuer, of: cluster) }
        return MintedToken(
            token: try sign(claims, type: draft.type, with: draft.key), id: draft.id, keyID: draft.keyID, subject: draft.subject,
            scopes: draft.scopes, audiences: draft.audiences, issuedAt: draft.issuedAt, expiresAt: draft.expiresAt)
    }

    /// The newest that others can verify with.
    static func publicSigningKey(in view: TokenView, at now: Int64) throws(MintError) -> JWSSigningKey {
        for algorithm in JWSAlgorithm.allCases where !algorithm.isSymmetric {
            if let key = try? signingKey(for: algorithm, in: view, at: now) { return key }
        }
        throw .noActiveKey(nil)
    }

    private static func sign(_ claims: JSONObject, type: String, with key: JWSSigningKey) throws(MintError) -> String {
        let token: [UInt8]
        do {
            token = try JWSCompact.sign(payload: JSON.object(claims).encoded(), type: type, with: key)
        } catch {
            throw .signingFailed
        }
        guard token.count <= TokenMinter.tokenBytesMax else { throw .tooLarge }
        return String(decoding: token, as: UTF8.self)
    }

    /// The key that signs what asks for no algorithm; nil when none does.
    package static func defaultKeyID(in view: TokenView, at now: Int64) -> String? {
        try? signingKey(for: nil, in: view, at: now).keyID
    }

    /// The active key that became so last; the `kid` decides between equals, so that all members agree.
    ///
    /// Who names no algorithm gets the one that the operator chose, else the first one of the list that has a key: a key that
    /// was made for one program must not sign everybody's tokens, least of all one that others cannot check without a shared secret.
    private static func signingKey(
        for algorithm: JWSAlgorithm?, in view: TokenView, at now: Int64
    ) throws(MintError) -> JWSSigningKey {
        let chosen = view.state.settings.tokenAlgorithm
        func rank(_ key: SigningKeyRecord) -> Int {
            key.algorithm.rawValue == chosen ? -1 : SigningKeyAlgorithm.allCases.firstIndex(of: key.algorithm) ?? .max
        }
        let candidates = view.state.signingKeys.values
            .filter { $0.state == .active && !$0.isRetired(at: now) }
            .filter { algorithm == nil || $0.algorithm == algorithm }
            .sorted { first, second in
                let ranks = (algorithm == nil ? rank(first) : 0, algorithm == nil ? rank(second) : 0)
                if ranks.0 != ranks.1 { return ranks.0 < ranks.1 }
                return (first.activatedAt ?? 0, first.kid) > (second.activatedAt ?? 0, second.kid)
            }
        for record in candidates {
            if let key = view.keys.key(for: record)?.signing { return key }
        }
        throw .noActiveKey(algorithm)
    }
}
