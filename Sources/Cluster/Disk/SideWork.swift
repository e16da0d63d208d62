import EventLoop
import Storage

/// Writes of the state's file and of the archive, one at a time on a thread beside the storage loop, so that no write of the log waits
/// for them. Confined to the storage loop.
///
/// Both files are lent to the work that is under way. Whoever else needs them, or the last space on the disk, calls `finish` first.
final class SideWork {
    private let loop: EventLoop
    private var underWay: (thread: SideThread, end: () -> Void)?
    /// Tells the end of one work from that of the next.
    private var begunCount = 0
    /// Called on the loop some time after a work has ended, unless the next has begun by then.
    var onFree: () -> Void = {}

    init(loop: EventLoop) { self.loop = loop }

    var isBusy: Bool { underWay != nil }

    /// - Parameter end: called once on the loop, when the files are back; it begins no work.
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

    /// Waits for the work that is under way, and calls its end. False when there was none.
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
