package import EventLoop
import Synchronization

/// The cluster's time for every thread, as `ClusterClock` has it. Two atomic words: request loops read them on every
/// verification and must not wait for the cluster loop, which writes them.
package final class ClusterTime: Sendable {
    private static let none = Int64.min

    /// Milliseconds that the time is ahead of the boot-time clock; `none` while this member does not know it.
    private let offset = Atomic(none)
    /// As last known.
    private let carried = Atomic(none)

    /// Performs `Effect.setClusterTime`.
    func set(offset new: Int64?, isKnown: Bool) {
        offset.store(isKnown ? new ?? Self.none : Self.none, ordering: .relaxed)
        carried.store(new ?? Self.none, ordering: .relaxed)
    }

    /// Unix time; nil when this member does not know it, and then it may judge and date nothing.
    package func milliseconds(at instant: MonotonicInstant = .now()) -> Int64? {
        Self.time(offset.load(ordering: .relaxed), instant)
    }

    package var seconds: Int64? { milliseconds().map { $0 / 1_000 } }

    /// The best there is, for what harms nobody when it is off: what is shown, or looked at again later.
    package var roughSeconds: Int64 {
        Self.time(carried.load(ordering: .relaxed), .now()).map { $0 / 1_000 } ?? WallClock.nowSeconds()
    }

    private static func time(_ offset: Int64, _ instant: MonotonicInstant) -> Int64? {
        offset == none ? nil : Int64(clamping: instant.nanoseconds / 1_000_000) + offset
    }
}
