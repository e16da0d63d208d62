import EventLoop
import Storage

/// Runs writes to the state file and the audit archive on a separate thread, one job at a time, so that log writes
/// never wait for them. Confined to the storage loop.
///
/// The running job has exclusive use of both files. Code that needs them, or the last free disk space, must call
/// `finish` first.
final class SideWork {
    private struct Job {
        let thread: SideThread
        /// Passes the result to the caller's handler. Call it after the thread has been joined.
        let end: () -> Void
    }

    private let loop: EventLoop
    private var running: Job?
    /// The number of the latest job. It distinguishes the completion of one job from that of the next.
    private var jobNumber = 0
    /// Called on the loop some time after a job has ended, unless the next job has started by then.
    var onFree: () -> Void = {}

    init(loop: EventLoop) { self.loop = loop }

    var isBusy: Bool { running != nil }

    /// - Parameter end: Called once on the loop when the job has released the files. It must not start a job.
    func begin<Value>(
        _ work: @escaping () throws(StorageError) -> Value, end: @escaping (Result<Value, StorageError>) -> Void
    ) {
        precondition(!isBusy, "the files are lent already")
        jobNumber += 1
        let ended = LoopBound(confined: { [weak self, jobNumber] in self?.ended(jobNumber) }, on: loop)
        var result: Result<Value, StorageError>?
        let thread = SideThread { [loop] in
            result = Result(catching: work)
            loop.execute { ended.value() }
        }
        running = Job(thread: thread) {
            if let result { end(result) }
        }
    }

    /// Waits for the running job and calls its `end` handler. Returns false if there was no job.
    @discardableResult func finish() -> Bool {
        guard let job = running.take() else { return false }
        job.thread.join()
        job.end()
        return true
    }

    private func ended(_ number: Int) {
        guard number == jobNumber else { return }
        finish()
        onFree()
    }
}
