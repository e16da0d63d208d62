package import JOSE

/// The algorithm of a stored key. Its JOSE name is stored in the log and the state, so a new algorithm needs a feature
/// level.
package typealias SigningKeyAlgorithm = JWSAlgorithm

extension JWSAlgorithm: FieldValue {
    /// The algorithm names as a list for messages.
    package static var namesText: String { allCases.map(\.rawValue).joined(separator: ", ") }

    /// An HMAC key has no public key to publish.
    package var hasPublicKey: Bool { !isSymmetric }
}
