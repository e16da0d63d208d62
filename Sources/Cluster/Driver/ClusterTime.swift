package import EventLoop
import Synchronization

/// Publishes the time of `ClusterClock` to all threads. It uses atomics because request loops read it on every
/// verification and must not wait for the cluster loop, which writes it.
package final class ClusterTime: Sendable {
    private static let none = Int64.min

    /// The offset from the boot-time clock in milliseconds, or `none` while this member does not know the time.
    private let offset = Atomic(none)
    /// The last known offset, which is kept while the time is in doubt.
    private let carried = Atomic(none)

    /// Performs `Effect.setClusterTime`.
    func set(offset new: Int64?, isKnown: Bool) {
        offset.store(isKnown ? new ?? Self.none : Self.none, ordering: .relaxed)
        carried.store(new ?? Self.none, ordering: .relaxed)
    }

    /// Returns the Unix time, or nil if it is unknown. The member must then neither make time-dependent decisions nor
    /// assign timestamps.
    package func milliseconds(at instant: MonotonicInstant = .now()) -> Int64? {
        Self.time(offset.load(ordering: .relaxed), instant)
    }

    package var seconds: Int64? { milliseconds().map { $0 / 1_000 } }

    /// A best-effort time for uses where an error is harmless, such as display or a check that is repeated later.
    package var roughSeconds: Int64 {
        Self.time(carried.load(ordering: .relaxed), .now()).map { $0 / 1_000 } ?? WallClock.nowSeconds()
    }

    private static func time(_ offset: Int64, _ instant: MonotonicInstant) -> Int64? {
        offset == none ? nil : Int64(clamping: instant.nanoseconds / 1_000_000) + offset
    }
}
