internal import Crypto
internal import Intake
package import JOSE
package import TrustStore

/// A new secret of an API key. It leaves the member once, in the response.
package struct APIKeySecret: Sendable {
    package let text: String
    package let hash: APIKeyHash
    let prefix: String

    /// - Parameter prefix: nil for the default.
    package init(prefix: String?) throws(JSONFieldError) {
        self.prefix = prefix ?? APIKeyText.defaultPrefix
        guard APIKeyText.isValid(prefix: self.prefix) else {
            throw JSONFieldError(field: "prefix", APIKeyText.prefixRule)
        }
        text = APIKeyText.make(prefix: self.prefix, randomBytes: SecureRandom.bytes)
        let bytes = [UInt8](text.utf8)
        hash = APIKeyHash(ofKey: bytes.span)
    }

    var lastFour: String { String(text.suffix(4)) }

    package func rotation(of id: String, overlapSeconds: Int64) -> RotateAPIKey {
        RotateAPIKey(id: id, hash: hash, prefix: prefix, lastFour: lastFour, overlapSeconds: overlapSeconds)
    }
}

extension APIKeySecret: CustomStringConvertible, CustomReflectable {
    /// Omits the secret, so that it cannot reach a log.
    package var description: String { "APIKeySecret(\(prefix))" }
    package var customMirror: Mirror { Mirror(self, children: []) }
}
