internal import Glibc

/// Other loops that one loop has given work to, and wakes once it has given them all that it has.
///
/// A thread that is woken often takes the processor of the one that woke it. Woken for each change, two threads would take turns
/// for each, and find their caches cold every time.
final class HeldWakeUps {
    /// No further task is begun while a loop has waited for longer.
    static let waitMax: Duration = .milliseconds(1)

    private static let key: pthread_key_t? = {
        var key = pthread_key_t()
        return unsafe pthread_key_create(&key, nil) == 0 ? key : nil
    }()

    /// Of the calling thread, while it is inside of `holding`.
    static var current: HeldWakeUps? {
        guard let key, let held = unsafe pthread_getspecific(key) else { return nil }
        return unsafe Unmanaged<HeldWakeUps>.fromOpaque(held).takeUnretainedValue()
    }

    private var loops: [EventLoop] = []
    private var oldest: MonotonicInstant?

    /// Whoever calls this sees to a `send` afterwards.
    func holding(_ work: () -> Void) {
        guard let key = Self.key else { return work() }
        let outer = unsafe pthread_getspecific(key)
        unsafe pthread_setspecific(key, Unmanaged.passUnretained(self).toOpaque())  // +0: only during this call
        work()
        unsafe pthread_setspecific(key, outer)
    }

    func hold(_ loop: EventLoop) {
        if !loops.contains(where: { $0 === loop }) { loops.append(loop) }
        if oldest == nil { oldest = .now() }
    }

    func sendIfDue(at now: @autoclosure () -> MonotonicInstant) {
        if let oldest, now() - oldest > Self.waitMax { send() }
    }

    func send() {
        guard oldest.take() != nil else { return }
        for loop in loops { loop.wakeForWaitingWork() }
        loops.removeAll(keepingCapacity: true)
    }
}

extension EventLoop {
    /// Other loops get what `work` gives them at once, and are woken for it when `work` has ended. It must not wait for them.
    package func wakingOthersAfter(_ work: () -> Void) {
        preconditionOnLoop()
        heldWakeUps.holding(work)
        heldWakeUps.send()
    }
}
