internal import Synchronization

/// Work for a loop from any thread, first in, first out.
///
/// Not bounded here: a task that is ready to run cannot be refused without losing it. What fills it
/// (connections, requests, peers) is bounded where it enters.
final class LoopInbox: Sendable {
    enum Work {
        case job(UnownedJob)
        case task(UnownedJob, LoopTasks)
        case closure(@Sendable () -> Void)
    }

    private struct State {
        var waiting: [Work] = []
        /// A wake-up has been sent that the loop has not answered by taking the work.
        var wakePending = false
        var isOpen = true
    }

    enum Added {
        /// The loop may be asleep, and has to be woken.
        case first
        /// Somebody has woken it, or is about to.
        case joined
        /// The loop has ended.
        case dropped
    }

    private let state = Mutex(State())

    /// Whom the answer tells to wake the loop does so outside of the lock, which the loop needs first of all.
    func add(_ work: sending Work) -> Added {
        state.withLock { state in
            guard state.isOpen else { return .dropped }
            state.waiting.append(work)
            guard !state.wakePending else { return .joined }
            state.wakePending = true
            return .first
        }
    }

    /// Wakes nobody: it goes with the next that does. False when the loop has ended.
    @discardableResult func addQuietly(_ work: sending Work) -> Bool {
        state.withLock { state in
            if state.isOpen { state.waiting.append(work) }
            return state.isOpen
        }
    }

    /// True when something waits of which the loop has not been told; the caller tells it.
    func takeWakeUp() -> Bool {
        state.withLock { state in
            guard !state.waiting.isEmpty, !state.wakePending else { return false }
            state.wakePending = true
            return true
        }
    }

    /// Moves what waits into `batch`, which must be empty; its storage is reused for the next ones.
    func take(into batch: inout [Work]) {
        assert(batch.isEmpty)
        state.withLock { state in
            swap(&state.waiting, &batch)
            state.wakePending = false
        }
    }

    var isEmpty: Bool {
        state.withLock { $0.waiting.isEmpty }
    }

    /// True when nothing waited, and from then on nothing is accepted.
    func closeIfEmpty() -> Bool {
        state.withLock { state in
            guard state.waiting.isEmpty else { return false }
            state.isOpen = false
            return true
        }
    }

    /// Accepts nothing more and drops what waits.
    func close() {
        state.withLock { state in
            state.isOpen = false
            state.waiting = []
        }
    }
}
