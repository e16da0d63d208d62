import Crypto
package import TrustStore

extension RequestID {
    /// A fresh id for a change that no client named.
    package static func random() -> RequestID {
        let (high, low) = SecureRandom.twoWords()
        return RequestID(high: high, low: low)
    }
}
