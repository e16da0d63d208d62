internal import EventLoop

/// What an operator may tune about serving HTTP. The defaults suit a member that serves proxies and people.
package struct HTTPServerSettings: Sendable, Equatable {
    package var limits = HTTPLimits()
    package var timeouts = HTTPTimeouts()
    /// Open connections per request loop, those still in their handshake included. One above takes the place of the client that
    /// has been silent for longest; where none is, it is closed as it arrives.
    package var connectionsMax = 16_384
    /// What the network connections of one loop may buffer together. See `BufferBudget`.
    package var bufferedBytesMax: Int = HTTPServerSettings.bufferedBytesOfAllLoops

    /// Who may send long bodies on the Unix socket: their word is the kernel's, and known before the body is read. Over the
    /// network a body comes from anybody.
    package var operatorUserIDs: Set<UInt32> = [0]
    /// The decoded body of such a request, in bytes: the longest revocation list. Above: 413.
    package var operatorBodyBytesMax = 64 << 20

    package var trustedProxies = TrustedProxies()
    /// Whether HTTP clients may use TLS 1.2. Connections between peers always use TLS 1.3.
    package var allowsTLS12 = false

    package init() {}

    /// Leaves descriptors for the links to other members and for files, however many clients there are.
    package mutating func fit(openFilesMax: UInt64, loops: Int) {
        let forClients = openFilesMax - min(openFilesMax / 4, Self.ownFilesMax)
        connectionsMax = max(1, min(connectionsMax, Int(clamping: forClients) / loops))
        bufferedBytesMax = max(Self.bufferedBytesOfLoopMin, Self.bufferedBytesOfAllLoops / loops)
    }

    private static let bufferedBytesOfAllLoops: Int = 256 << 20
    /// Room for several of the largest requests that an administrator can send.
    private static let bufferedBytesOfLoopMin: Int = 32 << 20

    /// Two for each of 1,024 members, and as many again.
    private static let ownFilesMax: UInt64 = 4_096

    package func limits(for connection: ConnectionInfo) -> HTTPLimits {
        guard case .unix(let peer?) = connection.kind, operatorUserIDs.contains(peer.userID) else { return limits }
        var own = limits
        own.bodyBytesMax = operatorBodyBytesMax
        return own
    }
}
