internal import HashTreeCollections
internal import JOSE
internal import Raft
internal import TrustStore

/// Whom a token asks to be judged by. This chooses the key, and proves nothing.
enum AskedSigner {
    case cluster(keyID: String)
    /// Claims are read before the signature is checked where they say whose it must be.
    indirect case certificate(JWTClaims)
    indirect case issuer(IssuerRecord, JWTClaims)
    case imported

    init(_ jws: JWSCompact, _ algorithm: JWSAlgorithm, in view: TokenView) throws(RejectionReason) {
        let keyID = jws.header.keyID
        if TokenView.isForImportedKeys(jws.header) {
            self = .imported
        } else if let keyID, view.signingKeyLife(named: keyID) != nil {
            self = .cluster(keyID: keyID)
        } else {
            guard let claims = try? view.claims(jws.payload) else { throw keyID == nil ? .malformed : .unknownKey }
            if let issuer = claims.issuer.flatMap(view.state.issuer(of:)) {
                // What verifies by a secret could be signed with any text that everybody can read, a public key among them.
                guard !algorithm.isSymmetric else { throw .algorithmMismatch }
                self = .issuer(issuer, claims)
                return
            }
            guard !algorithm.isSymmetric else { throw .unknownKey }
            guard CertificateToken.isMeant(by: claims, jws.header) else {
                throw TokenRules.isForeign(claims.issuer, jws.header, view.state.cluster)
                    ? .issuerMismatch : .unknownKey
            }
            self = .certificate(claims)
        }
    }

    /// Where they were read already.
    var claims: JWTClaims? {
        switch self {
        case .certificate(let claims), .issuer(_, let claims): claims
        case .cluster, .imported: nil
        }
    }
}

/// Whose key signed a token.
enum TokenSigner {
    case cluster(keyID: String, version: LogIndex)
    /// - strangeKeyID: the `kid` that the token carries, which names no key of the cluster.
    indirect case certificate(TrustedCertificateRecord, validity: ClosedRange<Int64>, strangeKeyID: String?)
    case imported(keyID: String, version: LogIndex)
    indirect case issuer(IssuerRecord, IssuerKeyName, keyID: String?)

    /// What a token is revoked by: `jti` where the cluster gave it, and a hash where it is the signer's own word.
    func tokenID(_ claims: JWTClaims, _ jws: JWSCompact, _ token: Span<UInt8>) -> String {
        switch self {
        case .cluster: claims.tokenID ?? ""
        case .certificate, .issuer: CertificateToken.tokenID(signed: token.extracting(0..<jws.signedByteCount))
        case .imported: VerifiedToken.importedTokenID(token)
        }
    }
}

extension TokenView {
    /// The key that has to have signed, if it is in force now and for that algorithm, and whose it is.
    func signer(
        _ asked: AskedSigner, of jws: JWSCompact, _ algorithm: JWSAlgorithm, _ token: Span<UInt8>, at now: Int64,
        cache: SharedSignatureCache? = nil
    ) throws(RejectionReason) -> (TokenSigner, JWSVerificationKey) {
        switch asked {
        case .cluster(let keyID):
            let key = try key(named: keyID, for: algorithm, at: now)
            return (.cluster(keyID: key.keyID, version: key.version), key.verification)
        case .certificate(let claims):
            let record = try CertificateToken.record(claims, in: self)
            let (key, opened) = try CertificateToken.key(of: record, for: algorithm, in: self)
            return (.certificate(record, validity: opened.validity, strangeKeyID: jws.header.keyID), key)
        case .issuer(let record, _):
            let (name, key) = try issuerKey(of: record, for: jws, algorithm, token, cache: cache)
            return (.issuer(record, name, keyID: jws.header.keyID), key)
        case .imported:
            let key = try importedKey(of: jws.signature.span, over: token.extracting(0..<jws.signedByteCount))
            return (.imported(keyID: key.id, version: key.version), key.verification)
        }
    }
}
