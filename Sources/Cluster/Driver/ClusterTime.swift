package import EventLoop
import Synchronization

/// Publishes the time of `ClusterClock` to all threads. It uses atomics because request loops read it on every
/// verification and must not wait for the cluster loop, which writes it.
package final class ClusterTime: Sendable {
    /// Stands for nil in the atomics.
    private static let noOffset = Int64.min

    /// The offset from the boot-time clock in milliseconds, or `noOffset` while this member does not know the time.
    private let offset = Atomic(noOffset)
    /// The last known offset, which is kept while the time is in doubt.
    private let roughOffset = Atomic(noOffset)

    /// Performs `Effect.setClusterTime`.
    func set(offset newOffset: Int64?, isKnown: Bool) {
        let stored: Int64 = newOffset ?? Self.noOffset
        offset.store(isKnown ? stored : Self.noOffset, ordering: .relaxed)
        roughOffset.store(stored, ordering: .relaxed)
    }

    /// Returns the Unix time, or nil if it is unknown. The member must then neither make time-dependent decisions nor
    /// assign timestamps.
    package func milliseconds(at instant: MonotonicInstant = .now()) -> Int64? {
        Self.unixMilliseconds(at: instant, offset: offset.load(ordering: .relaxed))
    }

    package var seconds: Int64? { milliseconds().map { $0 / 1_000 } }

    /// A best-effort time for uses where an error is harmless, such as display or a check that is repeated later.
    package var roughSeconds: Int64 {
        let offset: Int64 = roughOffset.load(ordering: .relaxed)
        guard let milliseconds = Self.unixMilliseconds(at: .now(), offset: offset) else {
            return WallClock.nowSeconds()
        }
        return milliseconds / 1_000
    }

    private static func unixMilliseconds(at instant: MonotonicInstant, offset: Int64) -> Int64? {
        guard offset != noOffset else { return nil }
        return Int64(clamping: instant.nanoseconds / 1_000_000) + offset
    }
}
