internal import Crypto
internal import JOSE
internal import Notation
internal import TrustStore

/// Chooses the key of a trusted issuer with which a token's signature is checked.
extension TokenView {
    /// The keys that may have signed a token, narrowed by what its header says.
    func issuerKeyCandidates(of record: IssuerRecord, for header: JOSEHeader) -> [IssuerKey] {
        guard let algorithm = header.algorithm else { return [] }
        let found = record.keys(named: header.keyID, for: algorithm)
        guard found.count > 1 else { return found }
        let identified = found.filter { Self.isIdentified($0, by: header) }
        return identified.isEmpty ? found : identified
    }

    private static func isIdentified(_ key: IssuerKey, by header: JOSEHeader) -> Bool {
        // AD FS uses the thumbprint as the kid.
        if header.thumbprints.contains(where: { key.thumbprints.contains($0) || key.keyID == $0 }) { return true }
        // Kubernetes uses the hash of the key, which a PEM file does not state.
        return key.keyID == nil && header.keyID == Base64URL.encode(SHA256.hash(key.publicKey))
    }

    /// The candidate that signed the token. If none did, the first one, so that the caller's own check of the signature
    /// fails.
    func issuerKey(
        of record: IssuerRecord, for jws: JWSCompact, _ algorithm: JWSAlgorithm, _ token: Span<UInt8>,
        cache: SharedSignatureCache?
    ) throws(RejectionReason) -> (IssuerKeyName, JWSVerificationKey) {
        let found = issuerKeyCandidates(of: record, for: jws.header)
        guard let first = found.first else {
            guard let keyID: String = jws.header.keyID else { throw .unknownKey }
            let isKeyOfOtherAlgorithm: Bool = record.keys.contains { $0.keyID?.hasSameBytes(as: keyID) ?? false }
            throw isKeyOfOtherAlgorithm ? .algorithmMismatch : .unknownKey
        }
        guard let set = keys.issuerKeys(of: record) else { throw .unknownKey }
        if found.count > 1 {
            let candidates: [(IssuerKey, JWSVerificationKey)] = found.prefix(StateLimits.issuerKeyCandidatesMax)
                .compactMap { candidate in
                    guard let key = set[candidate],
                        let verification = try? JWSVerificationKey(key, algorithm: algorithm)
                    else { return nil }
                    return (candidate, verification)
                }
            // The cache is tried for every candidate first, because a signature check costs much more.
            for (candidate, verification) in candidates where cache?.contains(token, key: verification) == true {
                return (IssuerKeyName(candidate, of: record), verification)
            }
            for (candidate, verification) in candidates
            where verification.isValidSignature(jws.signature.span, for: token.extracting(0..<jws.signedByteCount)) {
                return (IssuerKeyName(candidate, of: record), verification)
            }
            // The signer may be among the candidates that were not tried.
            guard found.count <= StateLimits.issuerKeyCandidatesMax else { throw .unknownKey }
        }
        guard let key = set[first] else { throw .unknownKey }
        guard let verification = try? JWSVerificationKey(key, algorithm: algorithm) else { throw .algorithmMismatch }
        return (IssuerKeyName(first, of: record), verification)
    }

    /// Throws if the `typ` header is not acceptable. A trusted issuer's token may also have the type JOSE, as a SPIFFE
    /// JWT-SVID can. No other signer may use that type.
    func checkType(of jws: JWSCompact) throws(RejectionReason) {
        do { try TokenRules.checkType(jws.header) } catch {
            guard ["jose", "application/jose"].contains(jws.header.type?.lowercased()),
                let algorithm = jws.header.algorithm, case .issuer? = try? AskedSigner(jws, algorithm, in: self)
            else { throw error }
        }
    }

    /// Parses the claims. Scopes are not parsed for a token of a trusted issuer, which gets its scopes from rules.
    func claims(_ payload: [UInt8]) throws(JWTClaimsError) -> JWTClaims {
        try JWTClaims(parsing: payload) { issuer in state.issuers.isEmpty || issuer.flatMap(state.issuer(of:)) == nil }
    }
}

extension RejectionReason {
    /// Whether an issuer's token may be valid under a key that has not been fetched yet. Some issuers reuse a `kid` for
    /// a new key.
    package var suggestsNewIssuerKey: Bool {
        self == .unknownKey || self == .badSignature || self == .algorithmMismatch
    }
}

extension TokenVerifier {
    /// The trusted issuer of a token whose rejection `suggestsNewIssuerKey`.
    package static func issuerOfUnknownKey(_ token: Span<UInt8>, in view: TokenView) -> String? {
        guard !view.state.issuers.isEmpty, let jws = try? JWSCompact(parsing: token),
            let algorithm = jws.header.algorithm,
            case .issuer(let record, _)? = try? AskedSigner(jws, algorithm, in: view)
        else { return nil }
        return record.name
    }
}
