internal import HashTreeCollections
package import JOSE
package import TrustStore

/// Builds the record of a new API key.
package enum APIKeyMinter {
    /// - Parameter expiresAt: The expiry time, for a request without a lifetime.
    package static func record(
        _ request: MintRequest, secret: APIKeySecret, metadata: JSONObject?, expiresAt: Int64? = nil,
        in view: TokenView, now: Int64
    ) throws(MintError) -> RecordToken {
        guard view.state.cluster != nil else { throw .noCluster }
        try TokenClock.checkCanDate(now, in: view)
        let secondsMax: Int64 = view.state.settings.apiKeySecondsMax
        let stored: StoredAPIKey
        do throws(JSONFieldError) {
            try request.checkForAPIKey(secondsMax: secondsMax)
            if let expiresAt { try check(expiresAt: expiresAt, secondsMax: secondsMax, now: now) }
            stored = StoredAPIKey(
                hash: secret.hash, prefix: secret.prefix, lastFour: secret.lastFour,
                metadata: try APIKeyMetadata.encoded(metadata))
        } catch {
            throw .invalid(error)
        }
        let roleSecondsMax: Int64 = request.roleID.flatMap { view.state.roles[$0] }?.limits.secondsMax ?? 0
        // A limit of zero means no limit. Without a requested lifetime, the key gets the longest one that is allowed.
        let lifetime: Int64? = request.lifetimeSeconds ?? [secondsMax, roleSecondsMax].filter { $0 > 0 }.min()
        var record = RecordToken(
            id: secret.hash.tokenID, name: request.name ?? request.subject, subject: request.subject,
            scopes: request.scopes, keyID: "", issuedAt: now,
            expiresAt: expiresAt ?? lifetime.map { now + $0 } ?? StoredAPIKey.neverExpiresAt)
        record.audiences = request.audiences
        record.apiKey = stored
        try view.checkCanIssue(with: request.trace)
        // An API key is not signed. These claims serve only to reject a key that a revocation would already cover.
        let claims: JSONObject = [
            "sub": .string(record.subject), "jti": .string(record.id), "iat": .integer(now),
            "exp": .integer(record.expiresAt),
        ]
        try TokenMinter.checkIsAlive(claims, keyID: "", in: view, at: now)
        return record
    }

    /// The log checks the limit of a role.
    private static func check(expiresAt: Int64, secondsMax: Int64, now: Int64) throws(JSONFieldError) {
        guard expiresAt > now else { throw JSONFieldError(field: "expires_at", "must be in the future") }
        guard secondsMax == 0 || expiresAt <= now + secondsMax else {
            throw JSONFieldError(field: "expires_at", "is later than the setting api_key_seconds_max allows")
        }
    }
}

extension MintRequest {
    /// - Parameter secondsMax: the setting `api_key_seconds_max`. Zero means no limit.
    package func checkForAPIKey(secondsMax: Int64) throws(JSONFieldError) {
        try check(lifetimeSecondsMax: secondsMax > 0 ? secondsMax : StateLimits.secondsMax)
        guard !audiences.isEmpty else {
            throw JSONFieldError(field: "audience", "is required for an API key; name the service that accepts it")
        }
        guard !scopes.contains(where: StoredAPIKey.isForbidden) else {
            throw JSONFieldError(
                field: "scopes",
                "must not contain read, write, sign, admin or a role, because an API key cannot call Credence itself; use a name such as orders:read"
            )
        }
        guard claims.isEmpty else {
            throw JSONFieldError(field: "claims", "cannot be set for an API key; use metadata")
        }
        let jwtFields: [(field: String, isSet: Bool)] = [
            ("not_before", notBeforeAt != nil), ("algorithm", algorithm != nil), ("type", type != .jwt),
            ("certificate_fingerprint", certificateFingerprint != nil),
        ]
        if let field: String = jwtFields.first(where: \.isSet)?.field {
            throw JSONFieldError(field: field, "applies only to a JWT, and not to an API key")
        }
    }
}
