internal import EventLoop

/// Spreads the steps of TLS handshakes over the turns of a loop, so that open connections are served between them.
///
/// Each waiting handshake counts as a connection, so the limit for those applies.
final class HandshakeQueue {
    /// Each job also begins one handshake, so that neither kind starves. The loop reads from its sockets after a few jobs.
    private static let laterStepsPerJob: Int = 3

    private let loop: EventLoop
    private var begun: [TLSHandshake] = []
    private var new: [TLSHandshake] = []
    private var takesNewest: Bool = false
    private var isScheduled: Bool = false

    init(on loop: EventLoop) { self.loop = loop }

    func add(_ handshake: TLSHandshake) {
        if handshake.hasBegun { begun.append(handshake) } else { new.append(handshake) }
        schedule()
    }

    /// Under a lasting overload, handshakes are closed without ever running.
    func removeClosed() {
        begun.removeAll { !$0.isOpen }
        new.removeAll { !$0.isOpen }
    }

    private func schedule() {
        let hasWork: Bool = !begun.isEmpty || !new.isEmpty
        guard hasWork, !isScheduled else { return }
        isScheduled = true
        let queue = LoopBound(confined: self, on: loop)
        loop.execute { queue.value.runNext() }
    }

    private func runNext() {
        isScheduled = false
        for _ in 0..<Self.laterStepsPerJob where !begun.isEmpty { begun.removeFirst().proceed() }
        takeNew()?.proceed()
        schedule()
    }

    /// Alternates between both ends. In an overload, the oldest client may give up before its handshake is complete, so
    /// serving only that end would serve no one. Serving only the newest would starve patient clients.
    private func takeNew() -> TLSHandshake? {
        guard !new.isEmpty else { return nil }
        defer { takesNewest.toggle() }
        return takesNewest ? new.removeLast() : new.removeFirst()
    }
}
