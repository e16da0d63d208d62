internal import EventLoop

/// Spreads the steps of TLS handshakes over the turns of a loop, so that open connections are served between them.
///
/// Each waiting handshake counts as a connection, so the limit for those applies.
final class HandshakeQueue {
    enum Priority {
        /// For a handshake that has begun, or that is probably a health check.
        case urgent
        case ordinary
    }

    /// Each job also runs one ordinary step, so that neither kind starves. The loop reads from its sockets after a few jobs.
    private static let urgentStepsPerJob: Int = 3
    /// One in this many ordinary steps is the newest instead of the oldest. A client that follows a storm then does not
    /// wait for all of it, and the others wait only a little longer.
    private static let newestPeriod: Int = 8

    private let loop: EventLoop
    private var urgent: [TLSHandshake] = []
    private var ordinary: [TLSHandshake] = []
    private var ordinaryStepCount: Int = 0
    private var isScheduled: Bool = false

    init(on loop: EventLoop) { self.loop = loop }

    func add(_ handshake: TLSHandshake, priority: Priority) {
        switch priority {
        case .urgent: urgent.append(handshake)
        case .ordinary: ordinary.append(handshake)
        }
        schedule()
    }

    /// Under a lasting overload, handshakes are closed without ever running.
    func removeClosed() {
        urgent.removeAll { !$0.isOpen }
        ordinary.removeAll { !$0.isOpen }
    }

    private func schedule() {
        let hasWork: Bool = !urgent.isEmpty || !ordinary.isEmpty
        guard hasWork, !isScheduled else { return }
        isScheduled = true
        let queue = LoopBound(confined: self, on: loop)
        loop.execute { queue.value.runNext() }
    }

    private func runNext() {
        isScheduled = false
        for _ in 0..<Self.urgentStepsPerJob where !urgent.isEmpty { urgent.removeFirst().proceed() }
        takeOrdinary()?.proceed()
        schedule()
    }

    private func takeOrdinary() -> TLSHandshake? {
        guard !ordinary.isEmpty else { return nil }
        ordinaryStepCount += 1
        return ordinaryStepCount.isMultiple(of: Self.newestPeriod) ? ordinary.removeLast() : ordinary.removeFirst()
    }
}
