import JOSE
import Notation

/// Converts a JWK as other software publishes it to the form that RFC 7518 requires. The key itself never changes.
enum PublishedJWK {
    /// Any thumbprint up to this length is kept. A real one is shorter: 27 characters for SHA-1, and 43 for SHA-256.
    private static let thumbprintBytesMax: Int = 64
    private static let coordinateByteCounts: [String: Int] = ["P-256": 32, "P-384": 48, "P-521": 66]

    /// Removes empty `kid`, `alg` and `use` fields, and rewrites the key's numbers as unpadded base64url. RSA numbers
    /// lose their leading zeros, and EC coordinates are padded to the size of their curve.
    static func normalized(_ json: JSON) -> JSON {
        guard case .object(var object) = json else { return json }
        for name in ["kid", "alg", "use"] where object[name] == "" { object[name] = nil }
        // The SPIFFE name for keys that sign tokens.
        if object["use"] == "jwt-svid" { object["use"] = "sig" }
        let coordinateByteCount: Int? = object["crv"]?.stringValue.flatMap { coordinateByteCounts[$0] }
        for name in ["n", "e", "x", "y"] {
            guard var bytes: [UInt8] = object[name]?.stringValue.flatMap(decode) else { continue }
            // An Ed25519 key is a byte string, so its leading zeros are significant.
            if object["kty"] != "OKP" { bytes = Array(bytes.drop { $0 == 0 }) }
            if object["kty"] == "EC", let coordinateByteCount, bytes.count < coordinateByteCount {
                bytes = [UInt8](repeating: 0, count: coordinateByteCount - bytes.count) + bytes
            }
            object[name] = .string(Base64URL.encode(bytes))
        }
        return .object(object)
    }

    /// The purpose of a key that is not meant to sign tokens. Nil for all other keys.
    static func otherUse(of json: JSON) -> String? {
        if json["use"] == "x509-svid" { return "X.509 certificates" }
        let algorithm: String = json["alg"]?.stringValue ?? ""
        let encrypts: Bool = ["RSA-OAEP", "RSA1_5", "ECDH-ES"].contains { algorithm.hasPrefix($0) }
        return encrypts || json["use"] == "enc" ? "encryption" : nil
    }

    /// Reads the certificate thumbprint that the issuer published in the field `name` (`x5t` or `x5t#S256`), and
    /// returns it as unpadded base64url. It computes no hash, and does not compare the value with a certificate.
    /// Returns nil if the field is missing, empty, not base64 or too long.
    static func thumbprint(_ name: String, of json: JSON) -> String? {
        guard let bytes: [UInt8] = json[name]?.stringValue.flatMap(decode), !bytes.isEmpty else { return nil }
        let text: String = Base64URL.encode(bytes)
        return text.utf8.count <= thumbprintBytesMax ? text : nil
    }

    /// Accepts padding and both base64 alphabets.
    private static func decode(_ text: String) -> [UInt8]? {
        var digits: String = text.replacing("+", with: "-").replacing("/", with: "_")
        while digits.hasSuffix("=") { digits.removeLast() }
        return Base64URL.decode(digits)
    }
}
