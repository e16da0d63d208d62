import Crypto
import JOSE
import TrustStore

/// The public keys that an administrator gave to an issuer, as a JWKS that can be sent back in the field `keys`.
enum StaticIssuerKeys {
    /// The length of a SHA-1 digest in base64url.
    private static let sha1ThumbprintBytes: Int = 27

    /// Returns null for an issuer whose keys the cluster fetches.
    static func json(of issuer: IssuerRecord) -> JSON {
        issuer.source == .file ? ["keys": .array(issuer.keys.compactMap(jwk))] : .null
    }

    private static func jwk(_ key: IssuerKey) -> JSON? {
        let algorithm: JWSAlgorithm? = key.algorithm
        // `JWK` requires an algorithm. RS256 is only a placeholder for a key without one, and is removed again below.
        guard let publicKey = try? PublicKey(spki: key.publicKey),
            var object = (try? JWK(publicKey, algorithm: algorithm ?? .rs256, keyID: key.keyID))?.json.objectValue
        else { return nil }
        if algorithm == nil { object["alg"] = nil }
        if key.keyID == nil { object["kid"] = nil }
        for thumbprint in key.thumbprints {
            object[thumbprint.utf8.count == sha1ThumbprintBytes ? "x5t" : "x5t#S256"] = .string(thumbprint)
        }
        return .object(object)
    }
}
