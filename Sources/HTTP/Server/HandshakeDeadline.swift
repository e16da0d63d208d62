internal import EventLoop

/// The time limits of one TLS handshake. Time in the queue is not the client's fault, so it has a limit of its own.
struct HandshakeDeadline {
    private let waitMax: Duration
    private var end: MonotonicInstant
    private var waitingSince: MonotonicInstant?

    init(_ end: MonotonicInstant, waitMax: Duration) {
        self.end = end
        self.waitMax = waitMax
    }

    mutating func beginWaiting(at now: MonotonicInstant) { waitingSince = now }

    mutating func endWaiting(at now: MonotonicInstant) {
        guard let start: MonotonicInstant = waitingSince.take() else { return }
        end = end + (now - start)
    }

    /// Nil while the handshake may continue.
    func failure(at now: MonotonicInstant) -> HandshakeFailure.Cause? {
        guard let waitingSince else { return now >= end ? .timeout : nil }
        return now >= waitingSince + waitMax ? .overloaded : nil
    }
}
