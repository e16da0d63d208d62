internal import Crypto
package import JOSE
internal import Notation
package import Raft
internal import Synchronization
internal import TrustStore

/// A token whose signature was good when it was checked, with its claims in checked types. Whether it
/// is accepted now (times, revocation, key state, scope) is asked anew each time. Immutable and
/// shared: the signature cache and every verdict refer to the same object.
package final class VerifiedToken: Sendable {
    /// Whom the token is bound to (RFC 8705 §3).
    enum Binding: Sendable, Equatable {
        case none
        /// Lower hexadecimal SHA-256 of the certificate's DER.
        case certificate(String)
        /// Bound in a way we cannot check: nobody may present it.
        case unsatisfiable
    }

    package let method: VerificationMethod
    /// A `kid`, or the fingerprint of the certificate whose key signed.
    package let keyID: String
    /// The key as it was stored when these bytes were checked.
    package let keyVersion: LogIndex
    package let issuer: String?
    package let subject: String
    /// `jti`, or a hash of what is signed where that is the signer's own word: what it is revoked by.
    package var tokenID: String { revocationKey.tokenID }
    let revocationKey: RevocationKey
    package let audiences: [String]?
    package let scopes: ScopeSet
    /// Nil for a token that does not expire; its key and its revocation end it.
    package let expiresAt: Int64?
    package let notBeforeAt: Int64?
    package let issuedAt: Int64?
    /// All claims, as signed.
    package var claims: JSONObject { signedClaims ?? apiKeyClaims }
    /// Nil for an API key. Keys are not cached, so their claims are built only on request.
    private let signedClaims: JSONObject?
    let binding: Binding
    package let lineage: TokenLineage
    /// Empty for a token that the cluster did not sign, and for one from a version before 0.3.0.
    let trace: IssuanceTrace
    /// Nil unless the cluster issued the token through a role or for the holder of one.
    let roles: TokenRoles?
    /// Of a trusted issuer's token.
    package let foreign: ForeignOrigin?
    /// The client that got the token at the token endpoint: a certificate's fingerprint, or the id of one with a secret. Nil for most.
    package let client: String?
    /// The clients with a secret that got this token, or one that it was made from.
    let secretClients: [String]
    /// The certificate of a client without an entry.
    let authorityClient: AuthorityClient?
    /// Under which a revocation of its subject is looked up.
    var subjectRevocationName: String { cachedRevocationName ?? RevocationTarget.name(ofSubject: subject) }
    private let cachedRevocationName: String?
    /// Under which revocations of a trusted issuer's tokens are looked up, and of a session there: for those, and for what was made from them.
    let issuerRevocationName, sessionRevocationName: String?
    /// The certificates that it speaks for or comes from: what is said of one of them is said of the token.
    let certificates: [String]
    /// Under which revocations of those are looked up.
    let certificateRevocationNames: [String]
    /// The `kid` that a token signed by a certificate's key or a trusted issuer carries, and that named no key of the cluster when it was
    /// judged.
    let strangeKeyID: String?
    /// Unix seconds in which the certificate that signed is valid, both ends included; nil for other methods.
    let certificateValidity: ClosedRange<Int64>?
    let apiKey: PresentedAPIKey?
    /// The day on which `UseRecorder` last handled this object, in days since 1970. It never affects a verdict.
    let recordedDay: Atomic<Int64> = Atomic(-1)

    /// Lower hexadecimal SHA-256 of the certificate that alone may present the token; nil for one that is not bound, or in
    /// a way that cannot be checked.
    package var boundThumbprint: String? {
        if case .certificate(let thumbprint) = binding { thumbprint } else { nil }
    }

    package var isAPIKey: Bool { apiKey != nil }

    /// An edit can extend an API key, even after it has expired.
    package var isExpiryFinal: Bool { !isAPIKey }

    /// Those that it speaks for or comes from, and the one that it is bound to.
    var allCertificates: [String] { certificates + [boundThumbprint].compactMap(\.self) }

    /// - Parameter faults: what is wrong with the claims is added here. With one of them it is no verified token, and only an
    ///   explanation goes on with it, to tell what else is wrong.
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
        let claimedTrace = method == .cluster || method == .imported ? claims.object[Principal.traceClaim] : nil
        let trace = claimedTrace.map { IssuanceTrace(json: $0) } ?? IssuanceTrace()
        if trace == nil { faults.append(.unreadableTrace) }
        self.trace = trace ?? IssuanceTrace()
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
        secretClients = (identity.client.map { identity.lineage.clients + [$0] } ?? identity.lineage.clients).filter(
            OAuthClientID.isValid)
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
        previous: StoredAPIKey.PreviousSecret? = nil, issuer: String?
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
        lineage = TokenLineage()
        foreign = nil
        client = nil
        authorityClient = nil
        secretClients = []
        issuerRevocationName = nil
        sessionRevocationName = nil
        strangeKeyID = nil
        certificateValidity = nil
        certificates = Fingerprint.isValid(subject) ? [subject] : []
        certificateRevocationNames = certificates.map(RevocationTarget.name(ofCertificate:))
        if let day: UTCDay = previous == nil ? record.lastUsedOn : previous?.lastUsedOn {
            recordedDay.store(day.daysSince1970, ordering: .relaxed)
        }
    }

    /// Who speaks by such a token: whoever holds the node's secret or got a token from him.
    static func importedSubject(keyID: String) -> String { "imported:" + keyID }

    /// What stands for the `jti` that tokens of nodes do not have: the SHA-256 of all of the token.
    ///
    /// One token has one such id, and no two share one. base64url is read strictly, so bytes have one text; HMAC has one
    /// valid signature for one text and key. And the signature is part of what is hashed: all tokens of the same
    /// permissions that Lotus nodes ever made have the same header and payload, and revoking one node's must not revoke
    /// another's. The hash tells nothing of the signature, which nobody can guess.
    package static func importedTokenID(_ token: Span<UInt8>) -> String {
        Base64URL.encode(SHA256.hash(token))
    }

    /// Whether a `jti` is one that the log takes; what another issuer wrote may not be, and could not be revoked.
    static func canBeRevoked(_ tokenID: String) -> Bool {
        let bytes = tokenID.utf8.span
        for place in bytes.indices where bytes[place] <= 0x20 || bytes[place] >= 0x7F { return false }
        return bytes.count <= StateLimits.tokenIDBytesMax
    }

    /// As the log takes it. The cluster's own tokens have no other, and those of nodes have one of the cluster's making.
    static func canBeRevoked(subject: String) -> Bool {
        subject.utf8.count <= StateLimits.textBytesMax && subject.utf8.allSatisfy { $0 >= 0x20 && $0 != 0x7F }
    }

    /// `scope` and `Allow` say the same in two dialects. Where both stand they must name the same
    /// scopes: a reader of either one must not be told something else than we are.
    static func scopes(of claims: JWTClaims, _ faults: inout [TokenFault]) -> ScopeSet {
        if let scope = claims.scope, let allow = claims.allow, Set(scope) != Set(allow) {
            faults.append(.scopesDiffer)
            return ScopeSet([])
        }
        return ScopeSet(claims.scope ?? claims.allow ?? [])
    }
}
