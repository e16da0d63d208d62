package import TLS

/// What this member's listeners present: the cluster's shared certificate to clients, its own to members.
package struct TLSServerIdentity: Sendable {
    package let context: TLSContext
    /// SHA-256 of the certificate that clients see, lower-case hex; nil until the cluster's has arrived.
    package var fingerprint: String? { chain.first }
    /// The same of each certificate that clients see, leaf first.
    let chain: [String]
    /// The same of the one that members see.
    let own: String
}
