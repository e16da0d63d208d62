internal import HashTreeCollections
internal import JOSE
internal import Raft
internal import TrustStore

/// The signer that a token claims to have. It is unverified and only selects the verification key.
enum AskedSigner {
    case cluster(keyID: String)
    /// A client signed the token with the key of its certificate. This case and `issuer` parse the claims before the
    /// signature is checked, because the claims identify the signer.
    indirect case certificate(JWTClaims)
    /// A trusted external issuer signed the token.
    indirect case issuer(IssuerRecord, JWTClaims)
    /// The token has the format of Forest and Lotus, and does not name its key.
    case imported

    /// Throws if the token names no signer that the cluster could know, or if that signer cannot use the algorithm.
    init(_ jws: JWSCompact, _ algorithm: JWSAlgorithm, in view: TokenView) throws(RejectionReason) {
        let keyID = jws.header.keyID
        if TokenView.isForImportedKeys(jws.header) {
            self = .imported
        } else if let keyID, view.signingKeyLife(named: keyID) != nil {
            self = .cluster(keyID: keyID)
        } else {
            guard let claims = try? view.claims(jws.payload) else { throw keyID == nil ? .malformed : .unknownKey }
            if let issuer = claims.issuer.flatMap(view.state.issuer(of:)) {
                // Reject HMAC algorithms. An attacker could use any public value, such as a public key, as the secret.
                guard !algorithm.isSymmetric else { throw .algorithmMismatch }
                self = .issuer(issuer, claims)
                return
            }
            guard !algorithm.isSymmetric else { throw .unknownKey }
            // A token that a certificate signed has no `iss`. If it has a `kid`, its subject must be a fingerprint.
            guard CertificateToken.isMeant(by: claims, jws.header) else {
                let isOfUntrustedIssuer: Bool = TokenRules.isForeign(claims.issuer, jws.header, view.state.cluster)
                throw isOfUntrustedIssuer ? .issuerMismatch : .unknownKey
            }
            self = .certificate(claims)
        }
    }

    /// The claims, if they were parsed to identify the signer.
    var claims: JWTClaims? {
        switch self {
        case .certificate(let claims), .issuer(_, let claims): claims
        case .cluster, .imported: nil
        }
    }
}

/// The owner of the key that signed a token.
enum TokenSigner {
    case cluster(keyID: String, version: LogIndex)
    /// `strangeKeyID` is the token's `kid`, which does not identify any key of the cluster.
    indirect case certificate(TrustedCertificateRecord, validity: ClosedRange<Int64>, strangeKeyID: String?)
    case imported(keyID: String, version: LogIndex)
    indirect case issuer(IssuerRecord, IssuerKeyName, keyID: String?, requiresOwners: Bool)

    /// The ID that is used to revoke the token. It is the `jti` if the cluster issued the token. Otherwise it is a
    /// hash, because the signer could choose any `jti`.
    func tokenID(_ claims: JWTClaims, _ jws: JWSCompact, _ token: Span<UInt8>) -> String {
        switch self {
        case .cluster: claims.tokenID ?? ""
        case .certificate, .issuer: CertificateToken.tokenID(signed: token.extracting(0..<jws.signedByteCount))
        case .imported: VerifiedToken.importedTokenID(token)
        }
    }
}

extension TokenView {
    /// Returns the signer and its verification key. Throws unless the key is currently in effect and matches the
    /// algorithm.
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
            return (.issuer(record, name, keyID: jws.header.keyID, requiresOwners: state.supports(.namedAccess)), key)
        case .imported:
            let key = try importedKey(of: jws.signature.span, over: token.extracting(0..<jws.signedByteCount))
            return (.imported(keyID: key.id, version: key.version), key.verification)
        }
    }
}
