internal import Crypto
package import JOSE
internal import Notation
package import Raft
internal import Synchronization
internal import TrustStore

/// A token whose signature was valid when it was checked, with its claims parsed into types. An API key or another
/// stored token can also be built from its record, without a signature.
///
/// It does not show that the token is accepted now. `TokenRules` checks the times, the revocations, the state of the
/// key and the scopes at each use. The signature cache and every verdict share one object, whose claims never change.
package final class VerifiedToken: Sendable {
    /// The client that may present the token (RFC 8705 §3).
    enum Binding: Sendable, Equatable {
        case none
        /// The SHA-256 hash of the certificate's DER, in lowercase hexadecimal.
        case certificate(String)
        /// The token is bound in a way that Credence cannot check, so no one may present it.
        case unsatisfiable
    }

    package let method: VerificationMethod
    /// A `kid`, or the fingerprint of the certificate whose key signed.
    package let keyID: String
    /// The version of the key's record when the signature was checked.
    /// It is zero for a token that is built from its record.
    package let keyVersion: LogIndex
    package let issuer: String?
    package let subject: String
    /// The ID by which the token is revoked. It is the `jti` if the cluster issued the token. Otherwise it is a hash,
    /// because the signer could choose any `jti`.
    package var tokenID: String { revocationKey.tokenID }
    let revocationKey: RevocationKey
    package let audiences: [String]?
    package let scopes: ScopeSet
    /// Nil for a token that does not expire. Such a token is valid until it is revoked or its key is removed.
    package let expiresAt: Int64?
    package let notBeforeAt: Int64?
    package let issuedAt: Int64?
    /// All claims, as signed.
    package var claims: JSONObject { signedClaims ?? apiKeyClaims }
    /// Nil for a token that is built from its record. API keys are not cached, so their claims are built only on
    /// request.
    private let signedClaims: JSONObject?
    let binding: Binding
    package let lineage: TokenLineage
    /// Empty for a token that a certificate or a trusted issuer signed, and for one from a version before 0.3.0.
    let trace: IssuanceTrace
    /// Nil unless the cluster issued the token through a role or for the holder of one.
    let roles: TokenRoles?
    /// Nil unless a trusted issuer signed the token.
    package let foreign: ForeignOrigin?
    /// The client that obtained the token at the token endpoint, as a certificate's fingerprint or an OAuth client's ID.
    /// Nil for any other token.
    package let client: String?
    /// The IDs of the OAuth clients that obtained this token or one of its parents.
    let secretClients: [String]
    /// The fixed claims that an OAuth client had when it obtained this token for itself.
    let clientClaims: [JSONObject.Member]
    /// The certificate of `client`, if a trusted CA admitted it without a trust store entry.
    let authorityClient: AuthorityClient?
    /// The name under which a revocation of the token's subject is stored.
    var subjectRevocationName: String { cachedRevocationName ?? RevocationTarget.name(ofSubject: subject) }
    private let cachedRevocationName: String?
    /// The name under which a revocation of the token's issuer is stored. Nil unless a trusted issuer signed this token
    /// or its oldest parent.
    let issuerRevocationName: String?
    /// The name under which a revocation of the token's session (`sid`) at that issuer is stored.
    let sessionRevocationName: String?
    /// The fingerprints of the certificates that are the token's subject, or that signed or obtained it or a parent.
    /// Revoking one of them also revokes the token.
    let certificates: [String]
    /// The names under which revocations of those certificates are stored.
    let certificateRevocationNames: [String]
    /// The `kid` of a token that a certificate or a trusted issuer signed. It identified no key of the cluster when the
    /// signature was checked.
    let strangeKeyID: String?
    /// The validity period of the certificate that signed the token, in Unix seconds. Nil for other signers.
    let certificateValidity: ClosedRange<Int64>?
    /// Nil unless the token is an API key.
    let apiKey: PresentedAPIKey?
    /// The day on which `UseRecorder` last handled this object, in days since 1970. It never affects a verdict.
    let recordedDay: Atomic<Int64> = Atomic(-1)

    /// The fingerprint of the only certificate that may present the token. Nil if the token is not bound, or is bound in
    /// a way that cannot be checked.
    package var boundThumbprint: String? {
        if case .certificate(let thumbprint) = binding { thumbprint } else { nil }
    }

    package var isAPIKey: Bool { apiKey != nil }

    /// An edit can extend an API key, even after it has expired.
    package var isExpiryFinal: Bool { !isAPIKey }

    /// The fingerprints in `certificates`, and that of the certificate to which the token is bound.
    var allCertificates: [String] { certificates + [boundThumbprint].compactMap(\.self) }

    /// - Parameter faults: receives each fault of the claims. If there is one, the token must be rejected. Only an
    ///   explanation continues with such a token, to report what else is wrong.
    init(_ claims: borrowing JWTClaims, by signer: TokenSigner, id tokenID: String, faults: inout [TokenFault]) {
        let identity = TokenIdentity(claims, by: signer, id: tokenID, faults: &faults)
        method = identity.method
        keyID = identity.keyID
        keyVersion = identity.keyVersion
        issuer = identity.issuer
        subject = identity.subject
        scopes = identity.scopes
        audiences = identity.audiences
        lineage = identity.lineage
        foreign = identity.foreign
        client = identity.client
        authorityClient = identity.authorityClient
        certificates = identity.certificates
        strangeKeyID = identity.unknownKeyID
        certificateValidity = identity.certificateValidity
        let canHaveTrace = method == .cluster || method == .imported
        trace = canHaveTrace ? Self.trace(in: claims, &faults) : IssuanceTrace()
        roles = method == .cluster ? TokenRoles(claims.object) : nil
        revocationKey = RevocationKey(tokenID)
        expiresAt = claims.expiresAt
        notBeforeAt = claims.notBeforeAt
        issuedAt = claims.issuedAt
        signedClaims = claims.object
        let confirmation = claims.confirmation
        binding =
            switch confirmation {
            case nil: .none
            case .certificate(let thumbprint): .certificate(Hex.encode(thumbprint))
            case .unsupported: .unsatisfiable
            }
        var clients: [String] = identity.lineage.clients
        if let client = identity.client { clients.append(client) }
        secretClients = clients.filter(OAuthClientID.isValid)
        let isOwnGrant: Bool = !secretClients.isEmpty && identity.lineage.tokenIDs.isEmpty
        clientClaims = isOwnGrant ? claims.object.members.filter { !MintRequest.reservedClaims.contains($0.name) } : []
        cachedRevocationName = RevocationTarget.name(ofSubject: subject)
        let issuerName = identity.foreign?.issuer ?? identity.lineage.issuer
        issuerRevocationName = issuerName.map(RevocationTarget.name(ofIssuer:))
        if let issuerName, let session = claims.object["sid"]?.stringValue {
            sessionRevocationName = RevocationTarget.name(ofSession: session, issuer: issuerName)
        } else {
            sessionRevocationName = nil
        }
        certificateRevocationNames = certificates.map(RevocationTarget.name(ofCertificate:))
        apiKey = nil
    }

    /// A token whose claims are in its record. That is an API key, or a stored token without a client or a parent.
    ///
    /// - Parameter previous: the presented secret of an API key, if a rotation has replaced it.
    init(
        stored record: borrowing NamedTokenRecord, method: VerificationMethod = .cluster,
        previous: StoredAPIKey.PreviousSecret? = nil, lineage: TokenLineage = TokenLineage(), issuer: String?
    ) {
        self.method = method
        keyID = record.keyID
        keyVersion = .zero
        self.issuer = issuer
        subject = record.subject
        scopes = ScopeSet(record.scopes)
        audiences = record.audiences
        let end: Int64? = record.neverExpires ? nil : record.expiresAt
        // A token in the format of Forest and Lotus has no `iat`.
        issuedAt = method == .imported ? nil : record.issuedAt
        notBeforeAt = nil
        expiresAt = previous?.expiresAt ?? end
        if let key: StoredAPIKey = record.apiKey {
            apiKey = PresentedAPIKey(
                expiresAt: record.expiresAt, isDisabled: key.disabled != nil, metadata: key.metadata,
                previousSecret: previous?.hash)
        } else {
            apiKey = nil
        }
        revocationKey = RevocationKey(record.id)
        trace = record.trace
        roles = record.roleID.map(TokenRoles.init(issuedThrough:))
        signedClaims = nil
        cachedRevocationName = nil
        binding = record.certificateFingerprint.map(Binding.certificate) ?? .none
        self.lineage = lineage
        foreign = nil
        client = nil
        authorityClient = nil
        secretClients = []
        clientClaims = []
        issuerRevocationName = nil
        sessionRevocationName = nil
        strangeKeyID = nil
        certificateValidity = nil
        certificates = Fingerprint.isValid(subject) ? [subject] : []
        certificateRevocationNames = certificates.map(RevocationTarget.name(ofCertificate:))
        // The record already has the use on this day, so `UseRecorder` can skip it.
        if let day: UTCDay = previous == nil ? record.lastUsedOn : previous?.lastUsedOn {
            recordedDay.store(day.daysSince1970, ordering: .relaxed)
        }
    }

    /// The same token with fewer scopes.
    init(_ other: VerifiedToken, scopes: ScopeSet) {
        self.scopes = scopes
        method = other.method
        keyID = other.keyID
        keyVersion = other.keyVersion
        issuer = other.issuer
        subject = other.subject
        revocationKey = other.revocationKey
        audiences = other.audiences
        expiresAt = other.expiresAt
        notBeforeAt = other.notBeforeAt
        issuedAt = other.issuedAt
        signedClaims = other.signedClaims
        binding = other.binding
        lineage = other.lineage
        trace = other.trace
        roles = other.roles
        foreign = other.foreign
        client = other.client
        secretClients = other.secretClients
        clientClaims = other.clientClaims
        authorityClient = other.authorityClient
        cachedRevocationName = other.cachedRevocationName
        issuerRevocationName = other.issuerRevocationName
        sessionRevocationName = other.sessionRevocationName
        certificates = other.certificates
        certificateRevocationNames = other.certificateRevocationNames
        strangeKeyID = other.strangeKeyID
        certificateValidity = other.certificateValidity
        apiKey = other.apiKey
    }

    /// A malformed trace is a fault.
    private static func trace(in claims: borrowing JWTClaims, _ faults: inout [TokenFault]) -> IssuanceTrace {
        guard let json: JSON = claims.object[Principal.traceClaim] else { return IssuanceTrace() }
        guard let trace = IssuanceTrace(json: json) else {
            faults.append(.unreadableTrace)
            return IssuanceTrace()
        }
        return trace
    }

    /// The subject of every token that this imported key signed. It stands for anyone who has the node's secret, or who
    /// received a token that was signed with it.
    static func importedSubject(keyID: String) -> String { "imported:" + keyID }

    /// The ID of a node's token, which has no `jti`. It is the SHA-256 hash of the whole token.
    ///
    /// Each token has exactly one such ID. The parser for base64url is strict, so the same bytes have only one encoding,
    /// and HMAC has only one valid signature for a message and a key.
    ///
    /// No two tokens share an ID, because the hash includes the signature. All Lotus tokens with the same permissions
    /// have the same header and payload, and revoking one node's token must not revoke another's. The hash does not
    /// reveal the signature, which no one can guess.
    package static func importedTokenID(_ token: Span<UInt8>) -> String {
        Base64URL.encode(SHA256.hash(token))
    }

    /// Whether a revocation can store this `jti`. Another issuer may have chosen one that is too long, or that has other
    /// characters than visible ASCII.
    static func canBeRevoked(_ tokenID: String) -> Bool {
        let bytes = tokenID.utf8.span
        for place in bytes.indices where bytes[place] <= 0x20 || bytes[place] >= 0x7F { return false }
        return bytes.count <= StateLimits.tokenIDBytesMax
    }

    /// Whether a revocation can store this subject. It must not be too long or contain control characters. The subjects
    /// of the cluster's tokens and of node tokens always qualify, because the cluster checks or generates them.
    static func canBeRevoked(subject: String) -> Bool {
        subject.utf8.count <= StateLimits.textBytesMax && subject.utf8.allSatisfy { $0 >= 0x20 && $0 != 0x7F }
    }

    /// The claims `scope` and `Allow` are two formats for the scopes. If a token has both, they must list the same scopes.
    /// Otherwise, software that reads only one of them could grant other access than Credence does.
    static func scopes(of claims: JWTClaims, _ faults: inout [TokenFault]) -> ScopeSet {
        if let scope = claims.scope, let allow = claims.allow, scope != allow, Set(scope) != Set(allow) {
            faults.append(.scopesDiffer)
            return ScopeSet([])
        }
        return ScopeSet(claims.scope ?? claims.allow ?? [])
    }
}
