internal import Synchronization

/// Limits how many long blocking jobs run concurrently. libuv's pool has four threads for the whole process, and one
/// must always be available for short jobs.
final class LongJobs: Sendable {
    static let shared = LongJobs()
    static let runningMax = 2
    static let waitingMax = EventLoop.blockingJobsMax

    private struct Jobs {
        var running = 0
        /// The oldest first.
        var waiting: [@Sendable () -> Void] = []
    }

    private let jobs = Mutex(Jobs())

    /// Calls `start` as soon as a slot is free. The job holds the slot until `ended`. Drops `start` and returns false
    /// if too many jobs are waiting.
    func begin(_ start: @escaping @Sendable () -> Void) -> Bool {
        enum Next { case start, wait, refuse }
        let next = jobs.withLock { jobs -> Next in
            if jobs.running < Self.runningMax {
                jobs.running += 1
                return .start
            }
            guard jobs.waiting.count < Self.waitingMax else { return .refuse }
            jobs.waiting.append(start)
            return .wait
        }
        if next == .start { start() }
        return next != .refuse
    }

    func ended() {
        let next = jobs.withLock { jobs -> (@Sendable () -> Void)? in
            if !jobs.waiting.isEmpty { return jobs.waiting.removeFirst() }
            jobs.running -= 1
            return nil
        }
        next?()
    }
}
