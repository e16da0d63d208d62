/// The protocol between members, negotiated by ALPN on the shared port.
package enum PeerProtocol: String, CaseIterable, Sendable {
    /// Both sides send frames, regardless of which one dialed.
    case bothWays = "credence-peer/4"
    /// Only the dialing side sends frames. The other side may only send a close reason. Older members support only this
    /// protocol.
    case oneWay = "credence-peer/3"

    /// The preferred one first.
    package static let names = allCases.map(\.rawValue)
}
