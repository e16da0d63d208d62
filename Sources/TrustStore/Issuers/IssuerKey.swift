import JOSE

/// A public key that verifies an issuer's signatures.
package struct IssuerKey: Sendable, Equatable {
    /// Nil if the key has no `kid`. It can then match a token with any `kid`.
    package var keyID: String?
    /// Nil for an RSA key that does not specify which of the six RSA algorithms it is for.
    package var algorithm: SigningKeyAlgorithm?
    /// SPKI. The proposer has already validated the key's type and size.
    package var publicKey: [UInt8] = []
    /// `x5t` and `x5t#S256` of the key's certificate.
    package var thumbprints: [String] = []

    package init(keyID: String?, algorithm: SigningKeyAlgorithm?, publicKey: [UInt8]) {
        self.keyID = keyID
        self.algorithm = algorithm
        self.publicKey = publicKey
    }

    /// Whether the key can verify a token that was signed with this algorithm.
    fileprivate func supports(_ tokenAlgorithm: SigningKeyAlgorithm) -> Bool {
        guard let algorithm else { return tokenAlgorithm.isOfRSA }
        return algorithm == tokenAlgorithm
    }
}

extension IssuerKey: Record {
    init() {}

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("kid", &keyID, .text)
        visit("algorithm", &algorithm, .publicAlgorithm)
        visit("public_key", &publicKey, .blob)
        visit("thumbprints", &thumbprints, .keys(0...2), absent: [])
    }
}

extension IssuerRecord {
    /// The keys that may have signed a token with this `kid` and algorithm. There is usually one, and none for an
    /// unknown `kid`.
    package func keys(named keyID: String?, for algorithm: SigningKeyAlgorithm) -> [IssuerKey] {
        let candidates = keys.filter { $0.supports(algorithm) }
        guard let keyID else { return candidates }
        let named = candidates.filter { $0.keyID?.utf8.elementsEqual(keyID.utf8) ?? false }
        guard named.isEmpty else { return named }
        return candidates.filter { $0.keyID == nil }
    }
}

extension SigningKeyAlgorithm {
    var isOfRSA: Bool {
        switch self {
        case .rs256, .rs384, .rs512, .ps256, .ps384, .ps512: true
        case .es256, .es384, .es512, .edDSA, .hs256, .hs384, .hs512: false
        }
    }
}
