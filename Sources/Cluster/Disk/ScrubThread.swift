import EventLoop
import Storage
import Synchronization

/// A dedicated thread that scans files for corruption. A scan can take minutes, so no caller waits for it.
final class ScrubThread: Sendable {
    private let loop: EventLoop
    private let isBusy = Atomic(false)
    private let deliver: @Sendable (StorageEvent) -> Void

    init(deliver: @escaping @Sendable (StorageEvent) -> Void) throws(EventLoopError) {
        loop = try EventLoop(name: "scrub")
        self.deliver = deliver
    }

    /// Starts a scan, unless one is still running.
    func scrub(state: String, archive: String) {
        let claim = isBusy.compareExchange(expected: false, desired: true, ordering: .acquiringAndReleasing)
        guard claim.exchanged else { return }
        loop.execute { [self] in
            scrub(state: state)
            scrub(archive: archive)
            isBusy.store(false, ordering: .releasing)
        }
    }

    private func scrub(state path: String) {
        do throws(StorageError) {
            try StateStore.scrub(path: path)
        } catch {
            switch error {
            case .corrupt: deliver(.damaged(error.description))
            default: deliver(.snapshotTrouble("cannot scan \(path) for damage: \(error)"))
            }
        }
    }

    /// The archive can have millions of entries, so it is checked here instead of at startup.
    private func scrub(archive path: String) {
        do throws(AuditFileError) {
            _ = try AuditFileCheck.check([path])
        } catch {
            if case .fault(_, let fault) = error {
                deliver(.archiveDamaged("\(path): entry \(fault.index): \(fault.what)"))
            }
        }
    }

    func close() { loop.shutdown() }
}
