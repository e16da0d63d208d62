import Glibc
import Synchronization

/// Runs one job on a separate thread, concurrently with the caller.
package final class SideThread {
    private let work: () -> Void
    /// Nil once the work is known to be done.
    private var thread: pthread_t?
    private let hasWorked = Atomic(false)

    /// - Parameter work: The caller must call `join`, and must not access the job's data until then. If no thread can
    ///   be created, the job runs before this initializer returns.
    package init(_ work: @escaping () -> Void) {
        self.work = work
        var thread = pthread_t()
        let owned = unsafe Unmanaged.passRetained(self)
        let code = unsafe pthread_create(
            &thread, nil,
            { pointer in
                guard let pointer = unsafe pointer else { return nil }
                unsafe Unmanaged<SideThread>.fromOpaque(pointer).takeRetainedValue().run()
                return nil
            }, owned.toOpaque())
        if code == 0 {
            self.thread = thread
        } else {
            unsafe owned.release()
            run()
        }
    }

    private func run() {
        work()
        hasWorked.store(true, ordering: .relaxed)
    }

    /// Whether `join` would have to wait.
    var isAtWork: Bool { !hasWorked.load(ordering: .relaxed) }

    package func join() {
        guard let thread = thread.take() else { return }
        pthread_join(thread, nil)
    }
}
