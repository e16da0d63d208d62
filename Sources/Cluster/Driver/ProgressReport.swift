import EventLoop

/// Tells somebody from time to time that the cluster loop makes progress.
///
/// Asked by each tick when that is through, and by nothing else: a loop that hangs, in the core or in a callback, says
/// nothing any more.
struct ProgressReport: Sendable {
    private let tell: @Sendable () -> Void
    private var telling: Throttle

    init(every period: Duration, _ tell: @escaping @Sendable () -> Void) {
        telling = Throttle(period)
        self.tell = tell
    }

    mutating func ticked(now: MonotonicInstant) {
        if telling.admits(now) { tell() }
    }
}
