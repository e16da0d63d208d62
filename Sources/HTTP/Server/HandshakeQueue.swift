internal import EventLoop

/// Spreads the expensive first steps of TLS handshakes over the turns of a loop, so that open connections are served
/// between them.
///
/// The newest handshake runs first. A health check or a peer then does not wait for an earlier storm of connections.
/// Each waiting handshake counts as a connection, so the limit and the timeout for those apply.
final class HandshakeQueue {
    /// The loop runs four such jobs before it reads from its sockets again.
    private static let countPerJob: Int = 2

    private let loop: EventLoop
    private var waiting: [TLSHandshake] = []
    private var isScheduled: Bool = false

    init(on loop: EventLoop) { self.loop = loop }

    func add(_ handshake: TLSHandshake) {
        waiting.append(handshake)
        schedule()
    }

    /// Under a lasting overload, the oldest handshakes time out without ever running.
    func removeClosed() { waiting.removeAll { !$0.isOpen } }

    private func schedule() {
        guard !isScheduled, !waiting.isEmpty else { return }
        isScheduled = true
        let queue = LoopBound(confined: self, on: loop)
        loop.execute { queue.value.runNewest() }
    }

    private func runNewest() {
        isScheduled = false
        for _ in 0..<Self.countPerJob { waiting.popLast()?.proceed() }
        schedule()
    }
}
