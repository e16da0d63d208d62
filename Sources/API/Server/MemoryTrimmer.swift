import EventLoop
import Health
import Synchronization

/// Decides when to return freed memory to the operating system. That blocks other threads' allocations for a moment, so
/// it happens only after the process has grown, such as by parsing a large CRL or building a long list.
struct MemoryTrimSchedule {
    static let growthBytesMin: Int = 8 << 20
    /// The work that caused the growth may still be running at the first attempts.
    static let attempts: Int = 4

    /// The smallest resident size since the last growth was noticed.
    private var lowestBytes: Int = .max
    private var attemptsLeft: Int = 0

    /// Call this periodically with the resident size of the process.
    mutating func isDue(residentBytes: Int) -> Bool {
        lowestBytes = min(lowestBytes, residentBytes)
        if residentBytes - lowestBytes >= Self.growthBytesMin {
            lowestBytes = residentBytes
            attemptsLeft = Self.attempts
        }
        guard attemptsLeft > 0 else { return false }
        attemptsLeft -= 1
        return true
    }
}

/// Follows a `MemoryTrimSchedule` for as long as it is kept.
final class MemoryTrimmer: Sendable {
    private static let period: Duration = .seconds(3)

    private let schedule: Mutex<MemoryTrimSchedule> = Mutex(MemoryTrimSchedule())
    private let timer: Mutex<LoopBound<LoopTimer>?> = Mutex(nil)

    func start(on loop: EventLoop) {
        limitRetainedMemory()
        loop.execute { [weak self] in
            let timer = LoopTimer(on: loop)
            timer.schedule(after: .zero, repeating: Self.period) { [weak self] in
                Task { [weak self] in try? await loop.runBlocking { [weak self] in self?.trimIfDue() } }
            }
            self?.timer.withLock { $0 = LoopBound(confined: timer, on: loop) }
        }
    }

    private func trimIfDue() {
        guard let residentBytes: Int = ProcessLimits.current.residentBytes else { return }
        if schedule.withLock({ $0.isDue(residentBytes: residentBytes) }) { returnFreeMemory() }
    }
}
