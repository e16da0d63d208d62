import JOSE
import Raft
import TrustStore

/// What a token says about its holder. The kind of signer decides which claims count.
struct TokenIdentity {
    /// Has the assigned ID of an OAuth client if `client_id` is a chosen one.
    static let clientClaim: String = "credence_client"

    let method: VerificationMethod
    let keyID: String
    let keyVersion: LogIndex
    private(set) var issuer: String?
    private(set) var subject: String = ""
    private(set) var scopes = ScopeSet([])
    private(set) var audiences: [String]?
    private(set) var lineage = TokenLineage()
    /// Nil unless a trusted issuer signed the token.
    private(set) var foreign: ForeignOrigin?
    /// The client that obtained a token of the cluster.
    private(set) var client: String?
    /// The certificate of `client`, if a trusted CA admitted it without a trust store entry.
    private(set) var authorityClient: AuthorityClient?
    /// The fingerprints of the certificates whose revocation also revokes the token.
    private(set) var certificates: [String] = []
    /// The `kid` of a token that a certificate or a trusted issuer signed. It identifies no key of the cluster.
    private(set) var unknownKeyID: String?
    private(set) var certificateValidity: ClosedRange<Int64>?

    /// - Parameter faults: receives each fault of the claims. If there is one, the token must be rejected.
    init(_ claims: borrowing JWTClaims, by signer: TokenSigner, id tokenID: String, faults: inout [TokenFault]) {
        audiences = claims.audiences
        switch signer {
        case .cluster(let id, let version):
            method = .cluster
            keyID = id
            keyVersion = version
            readClusterClaims(claims, id: tokenID, &faults)
        case .certificate(let record, let validity, let unknownID):
            method = .certificate
            keyID = record.fingerprint
            keyVersion = record.version
            subject = record.fingerprint
            certificates = [record.fingerprint]
            unknownKeyID = unknownID
            certificateValidity = validity
            scopes = CertificateToken.scopes(claims, record, &faults)
        case .imported(let id, let version):
            // Anyone who has a node's secret can write any subject, issuer and ID, so these claims are ignored.
            method = .imported
            keyID = id
            keyVersion = version
            subject = VerifiedToken.importedSubject(keyID: id)
            if claims.allow == nil { faults.append(.missing(["Allow"])) }
            lineage = TokenLineage(ofNodeToken: claims.object)
            scopes = VerifiedToken.scopes(of: claims, &faults)
        case .issuer(let record, let key, let id, let requiresOwners):
            method = .issuer
            keyID = id ?? key.text
            keyVersion = record.version
            unknownKeyID = id
            foreign = ForeignOrigin(copy claims, of: record, signedBy: key, requiringOwners: requiresOwners)
            readIssuerClaims(claims, of: record, &faults)
        }
    }

    private mutating func readClusterClaims(
        _ claims: borrowing JWTClaims, id tokenID: String, _ faults: inout [TokenFault]
    ) {
        issuer = claims.issuer
        subject = claims.subject ?? ""
        // A token without a subject, an ID or an expiry could not be revoked reliably.
        var missing: [String] = []
        if subject.isEmpty { missing.append("sub") }
        if tokenID.isEmpty { missing.append("jti") }
        if claims.expiresAt == nil { missing.append("exp") }
        if !missing.isEmpty { faults.append(.missing(missing)) }
        scopes = VerifiedToken.scopes(of: claims, &faults)
        if !VerifiedToken.canBeRevoked(tokenID) { faults.append(.idNotRevocable) }
        lineage = TokenLineage(claims, faults: &faults)
        client = (claims.object[Self.clientClaim] ?? claims.object["client_id"])?.stringValue
        do { authorityClient = try AuthorityClient(claims, client: client) } catch {
            faults.append(.unreadableClientCertificate)
        }
        if let client { noteCertificate(client) }
        noteCertificate(subject)
        // Tokens of early versions name a certificate that signed a parent only among the parents' keys.
        for name in lineage.clients + lineage.keyIDs { noteCertificate(name) }
    }

    private mutating func noteCertificate(_ name: String) {
        if Fingerprint.isValid(name), !certificates.contains(name) { certificates.append(name) }
    }

    /// Claims about clients and parent tokens refer to the external issuer's own objects, so they are ignored.
    private mutating func readIssuerClaims(
        _ claims: borrowing JWTClaims, of record: IssuerRecord, _ faults: inout [TokenFault]
    ) {
        issuer = claims.issuer
        subject = ForeignOrigin.subject(claims, of: record)
        var missing: [String] = []
        if record.subject(of: copy claims) == nil { missing.append("sub") }
        if claims.expiresAt == nil { missing.append("exp") }
        if !missing.isEmpty { faults.append(.missing(missing)) }
        if ForeignOrigin.isLogout(claims) { faults.append(.logoutToken) }
        if !VerifiedToken.canBeRevoked(subject: subject) { faults.append(.subjectNotRevocable) }
        if ForeignOrigin.outlivesItsSession(claims) { faults.append(.outlivesSession) }
        scopes = ScopeSet(foreign?.grant?.scopes ?? [])
        lineage = TokenLineage(ofSignIn: copy claims)
        audiences = record.audiences(of: copy claims)
    }
}
