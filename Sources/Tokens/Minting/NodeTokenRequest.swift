internal import Crypto
internal import HashTreeCollections
internal import JOSE
package import TrustStore

/// A token to be made as a Forest or Lotus node makes them (`Filecoin.AuthNew`): permissions and an end, nothing else.
package struct NodeTokenRequest: Sendable, Equatable {
    /// The permissions of such nodes, each including those before it.
    package static let permissions = ScopeSet.ladder

    package let permissions: [String]
    /// From now on; nil for as long as the cluster lets a token live.
    package let lifetimeSeconds: Int64?
    /// See `TokenLineage.people`.
    package var people: [String] = []

    package init(permissions: [String], lifetimeSeconds: Int64?) {
        self.permissions = permissions
        self.lifetimeSeconds = lifetimeSeconds
    }

    /// All that a level includes: those nodes look for the very word, and do not know that `admin` may read.
    package static func permissions(upTo level: String) -> [String]? {
        permissions.firstIndex(of: level).map { Array(permissions[...$0]) }
    }

    func check(lifetimeSecondsMax: Int64) throws(JSONFieldError) {
        guard !permissions.isEmpty, permissions.allSatisfy(Self.permissions.contains), Set(permissions).count == permissions.count else {
            throw JSONFieldError(field: "permissions", "must list one or more of \(Self.permissions.joined(separator: ", ")), each at most once")
        }
        if let lifetimeSeconds, !(1...lifetimeSecondsMax).contains(lifetimeSeconds) {
            throw JSONFieldError(field: "expirationSecs", "must be an integer from 1 to \(lifetimeSecondsMax)")
        }
    }
}

extension TokenMinter {
    /// Signed with the cluster's own imported key; `noActiveKey` when the state has none.
    package static func mint(
        _ request: NodeTokenRequest, in view: TokenView, now: Int64
    ) throws(MintError) -> String {
        try mint(request, trace: IssuanceTrace(), in: view, now: now).token
    }

    /// - Parameter nonce: A random value. Without one, equal requests in the same second get the same token, and revoking it
    ///   locks out all of their callers. It is not a `jti`, because the ID of such a token is its hash.
    package static func mint(
        _ request: NodeTokenRequest, trace: IssuanceTrace, nonce: String? = nil, in view: TokenView, now: Int64
    ) throws(MintError) -> MintedToken {
        guard let cluster = view.state.cluster else { throw .noCluster }
        do throws(JSONFieldError) {
            try request.check(lifetimeSecondsMax: cluster.settings.tokenSecondsMax)
        } catch {
            throw .invalid(error)
        }
        let own = view.state.clusterImportedKey
        guard let own, let key = view.keys.importedKeys(in: view.state).first(where: { $0.id == own.id }) else { throw .noActiveKey(.hs256) }
        try TokenClock.checkCanDate(now, in: view)
        try view.checkCanIssue(with: trace)
        let expiresAt = now + (request.lifetimeSeconds ?? cluster.settings.tokenSecondsMax)
        var object: JSONObject = ["Allow": .strings(request.permissions), "exp": .integer(expiresAt)]
        if let nonce { object["nonce"] = .string(nonce) }
        if !request.people.isEmpty { object[TokenLineage.peopleClaim] = .strings(request.people) }
        if !trace.isEmpty { object[Principal.traceClaim] = trace.json }
        let claims = JSON.object(object)
        let token: [UInt8]
        do {
            token = try JWSCompact.sign(header: ["alg": "HS256", "typ": "JWT"], payload: claims.encoded(), with: key.signing)
        } catch {
            throw .signingFailed
        }
        try checkIsAlive(token, claims, by: own, in: view, at: now)
        return MintedToken(
            token: String(decoding: token, as: UTF8.self), id: VerifiedToken.importedTokenID(token.span), keyID: own.id,
            subject: VerifiedToken.importedSubject(keyID: own.id), scopes: request.permissions, audiences: [], issuedAt: now, expiresAt: expiresAt)
    }
}
