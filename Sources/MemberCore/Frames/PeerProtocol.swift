/// The protocol between members, negotiated by ALPN on the shared port.
package enum PeerProtocol {
    package static let name: String = "credence-peer/4"

    /// A member of 0.1.0 offers only the second name. It is accepted so that `FeatureFloor` can tell it to upgrade.
    package static let acceptedNames: [String] = [name, "credence-peer/3"]
}
