import EventLoop
import Storage

/// Runs writes to the state file and the audit archive on a separate thread, one job at a time, so that log writes
/// never wait for them. Confined to the storage loop.
///
/// The running job has exclusive use of both files. Code that needs them, or the last free disk space, must call
/// `finish` first.
final class SideWork {
    private let loop: EventLoop
    private var underWay: (thread: SideThread, end: () -> Void)?
    /// Distinguishes the completion of one job from that of the next.
    private var begunCount = 0
    /// Called on the loop some time after a job has ended, unless the next job has started by then.
    var onFree: () -> Void = {}

    init(loop: EventLoop) { self.loop = loop }

    var isBusy: Bool { underWay != nil }

    /// - Parameter end: Called once on the loop when the job has released the files. It must not start a job.
    func begin<Value>(
        _ work: @escaping () throws(StorageError) -> Value, end: @escaping (Result<Value, StorageError>) -> Void
    ) {
        precondition(!isBusy, "the files are lent already")
        begunCount += 1
        let ended = LoopBound(confined: { [weak self, begunCount] in self?.ended(begunCount) }, on: loop)
        var result: Result<Value, StorageError>?
        let thread = SideThread { [loop] in
            result = Result(catching: work)
            loop.execute { ended.value() }
        }
        underWay = (thread, { result.map(end) })
    }

    /// Waits for the running job and calls its `end` handler. Returns false if there was no job.
    @discardableResult func finish() -> Bool {
        guard let (thread, end) = underWay.take() else { return false }
        thread.join()
        end()
        return true
    }

    private func ended(_ number: Int) {
        guard number == begunCount else { return }
        finish()
        onFree()
    }
}
