/// What members speak among themselves, chosen by ALPN on the common port.
package enum PeerProtocol: String, CaseIterable, Sendable {
    /// Whoever dialled, both sides speak.
    case bothWays = "credence-peer/4"
    /// Only the side that dialled does; the other may say why it closes. The one that older members know.
    case oneWay = "credence-peer/3"

    /// The preferred one first.
    package static let names = allCases.map(\.rawValue)
}
