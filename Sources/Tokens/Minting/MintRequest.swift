package import JOSE
internal import Crypto
internal import Intake
internal import Notation
package import TrustStore

/// A token that somebody entitled wants made. 
package struct MintRequest: Sendable, Equatable {
    package static let subjectBytesMax = 256
    package static let scopesCountMax = 64
    package static let scopeBytesMax = 128
    package static let audiencesCountMax = 16
    package static let audienceBytesMax = 512
    package static let nameBytesMax = 256

    package var subject: String
    package var scopes: [String]
    package var audiences: [String] = []
    /// From now on; nil for the cluster's default.
    package var lifetimeSeconds: Int64?
    package var notBeforeAt: Int64?
    /// Nil for whichever active key is newest.
    package var algorithm: JWSAlgorithm?
    package var type = TokenType.jwt
    /// Further claims, none of them among those the cluster sets itself.
    package var claims = JSONObject()
    /// Given to a token that shall be listed; the minter does nothing with it but check it.
    package var name: String?
    /// Lower hexadecimal SHA-256 of the certificate that alone may present the token.
    package var certificateFingerprint: String?
    /// Set for a token that a client gets at the token endpoint.
    package var client: Client?
    /// The token ends no later than this, whatever its lifetime.
    package var expiresAtMax: Int64?
    /// The trace of the caller.
    package var trace = IssuanceTrace()
    /// The role through which the caller issues the token.
    package var roleID: String?
    /// See `TokenLineage.people`.
    package var people: [String] = []

    /// The header's `typ`. There are programs that take only the one, and some that take only the other.
    package enum TokenType: String, Sendable, CaseIterable {
        case jwt = "JWT"
        /// Whose tokens always say whom they are for, and who got them (RFC 9068 §2.2).
        case accessToken = "at+jwt"
    }

    /// Who asked for the token (RFC 9068 §2.2), and what it was made from.
    package struct Client: Sendable, Equatable {
        package var id: String
        /// The ID that the token shows instead, if the client's creator chose one.
        package var chosenID: String?
        /// The ids of the token that this one narrows and of those that it came from, the first first: when one of them is
        /// revoked this one is refused.
        package var parentTokenIDs: [String]
        /// The ids of the keys that signed those, in the same order: when one of them vouches no more, neither does this one.
        package var parentKeyIDs: [String] = []
        /// The certificates of the clients that got or signed those: what is required of them is required for this one too.
        package var parentClients: [String] = []
        /// When the oldest of those was issued: what was revoked up to a later time takes this one along. Zero, which is as old
        /// as anything, where one of them does not say.
        package var parentIssuedAt: Int64?
        /// `AuthorityClient.claim`, of a client without an entry.
        package var certificates: JSON?
        /// The trace of the token that this one narrows.
        var parentTrace = IssuanceTrace()
        /// The role through which the token that this one narrows was issued.
        var parentRoleID: String?
        /// The only roles that the new token can hold. Nil if its scopes alone decide.
        var parentHeldRoleIDs: [String]?
        /// `VerifiedToken.audiencesByClient` of the token that this one narrows.
        var parentAudiences = JSONObject()
        /// The people as whom the token that this one narrows acts.
        var parentPeople: [String] = []

        /// Exchanges in one line.
        package static let parentsMax = 8

        /// For a token that is made from no other.
        package init(id: String) {
            self.id = id
            parentTokenIDs = []
        }

        /// For one that narrows a token which was accepted at `now`; nil when its line is as long as any may be.
        package init?(id: String, narrowing token: VerifiedToken, at now: Int64) {
            self.id = id
            parentTokenIDs = token.lineage.tokenIDs + [token.tokenID]
            parentKeyIDs = token.lineage.keyIDs + [token.foreign?.key.text ?? token.keyID]
            parentClients = token.lineage.clients
            parentTrace = token.trace
            parentPeople = token.lineage.people
            parentAudiences = token.audiencesByClient
            parentRoleID = token.roles?.issuedThrough
            parentHeldRoleIDs = token.holdableRoleIDs
            let own = token.method == .certificate ? token.keyID : token.client
            if let own, Fingerprint.isValid(own) || OAuthClientID.isValid(own), !parentClients.contains(own) { parentClients.append(own) }
            guard parentTokenIDs.count <= Self.parentsMax, parentClients.count <= Self.parentsMax else { return nil }
            // As the rules take a time that lies ahead of all clocks: for no time at all.
            let issuedAt = token.issuedAt.flatMap { $0 <= now + TokenRules.issuedAheadSecondsMax ? $0 : nil } ?? 0
            parentIssuedAt = min(issuedAt, token.lineage.issuedAt ?? issuedAt)
        }
    }

    package init(subject: String, scopes: [String]) {
        self.subject = subject
        self.scopes = scopes
    }
}

extension MintRequest {
    /// The claims that only the minter writes.
    package static let reservedClaims = ["iss", "sub", "aud", "exp", "nbf", "iat", "jti", "scope", "Allow", "cnf", "client_id", "act", "parent_jti", "parent_kid", "parent_client", "parent_iat", "status", Principal.traceClaim, AuthorityClient.claim, TokenRoles.issuedClaim, TokenRoles.heldClaim, VerifiedToken.parentAudiencesClaim, TokenLineage.peopleClaim, TokenIdentity.clientClaim]

    /// The rules that hold whoever made the request.
    func check(lifetimeSecondsMax: Int64) throws(JSONFieldError) {
        // An exchange keeps the subject of a verified token, so the limit for that token applies.
        let isInherited = client?.parentTokenIDs.isEmpty == false && !subject.isEmpty && VerifiedToken.canBeRevoked(subject: subject)
        if !isInherited { try Self.checkText(subject, max: Self.subjectBytesMax, "subject") }
        guard scopes.count <= Self.scopesCountMax else {
            throw JSONFieldError(field: "scopes", "must contain at most \(Self.scopesCountMax) elements")
        }
        guard scopes.allSatisfy({ ScopeToken.isValid($0) && $0.utf8.count <= Self.scopeBytesMax }) else {
            throw JSONFieldError(field: "scopes", "must contain names of 1 to \(Self.scopeBytesMax) printable ASCII characters, without spaces, quotes or backslashes")
        }
        guard Set(scopes).count == scopes.count else { throw JSONFieldError(field: "scopes", "must not list a scope twice") }
        guard audiences.count <= Self.audiencesCountMax else {
            throw JSONFieldError(field: "audience", "must contain at most \(Self.audiencesCountMax) elements")
        }
        for audience in audiences { try Self.checkText(audience, max: Self.audienceBytesMax, "audience") }
        if let lifetimeSeconds, !(1...lifetimeSecondsMax).contains(lifetimeSeconds) {
            throw JSONFieldError(field: "expires_in", "must be an integer from 1 to \(lifetimeSecondsMax)")
        }
        if let reserved = claims.names.first(where: Self.reservedClaims.contains) {
            throw JSONFieldError(field: "claims.\(reserved)", "is a reserved claim that the cluster sets")
        }
        if let name { try Self.checkText(name, max: Self.nameBytesMax, "name") }
    }

    /// The fingerprint's bytes.
    func certificateThumbprint() throws(JSONFieldError) -> [UInt8]? {
        guard let certificateFingerprint else { return nil }
        guard let bytes = FingerprintText.whole(certificateFingerprint).flatMap(Hex.decode) else {
            throw JSONFieldError(field: "certificate_fingerprint", "must be the SHA-256 hash of the DER-encoded certificate (64 hexadecimal digits)")
        }
        return bytes
    }

    /// Text that will stand in headers, logs and lists: not empty, and without control characters.
    private static func checkText(_ text: String, max: Int, _ field: String) throws(JSONFieldError) {
        guard !text.isEmpty else { throw JSONFieldError(field: field, "must not be empty") }
        guard text.utf8.count <= max else { throw JSONFieldError(field: field, "must be at most \(max) bytes long") }
        // Looking up the category of each scalar is slow, and ASCII does not need it.
        guard text.isPrintableASCII || text.unicodeScalars.allSatisfy({ $0.properties.generalCategory != .control }) else {
            throw JSONFieldError(field: field, "must not contain control characters")
        }
    }
}
