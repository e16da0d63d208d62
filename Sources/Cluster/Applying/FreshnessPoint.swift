package import EventLoop
import Synchronization

/// The latest time at which one view was confirmed to be up to date. The cluster loop writes it, and every request loop
/// reads it.
///
/// Each view has its own point. A confirmation that arrives after the view was replaced applies to the newer view. It
/// must not make a request that still holds the older view look fresh.
///
/// The point is one atomic word, because request loops read it on every verification and must not wait for the cluster
/// loop.
package final class FreshnessPoint: Sendable {
    /// Nanoseconds of the boot-time clock, or zero until the first confirmation.
    private let nanoseconds: Atomic<UInt64>
    /// Set in `nanoseconds` while the age is in doubt.
    private static let doubtBit: UInt64 = 1 << 63

    /// - Parameter instant: When the previous view was confirmed. A newer view contains everything that an older one
    ///   did, so it is at least as up to date.
    package init(continuing instant: MonotonicInstant? = nil) {
        nanoseconds = Atomic(instant?.nanoseconds ?? 0)
    }

    init(copying other: FreshnessPoint) {
        nanoseconds = Atomic(other.nanoseconds.load(ordering: .acquiring))
    }

    package var instant: MonotonicInstant? { reading.instant }

    /// Reads both parts of the point with one load. The instant is nil if the view has no confirmation.
    var reading: (instant: MonotonicInstant?, isAgeInDoubt: Bool) {
        let word: UInt64 = nanoseconds.load(ordering: .acquiring)
        let time: UInt64 = word & ~Self.doubtBit
        let instant: MonotonicInstant? = time == 0 ? nil : MonotonicInstant(nanoseconds: time)
        return (instant: instant, isAgeInDoubt: word & Self.doubtBit != 0)
    }

    /// Records a confirmation, and clears the doubt. The point only moves forward, even if an older confirmation
    /// arrives late.
    package func advance(to instant: MonotonicInstant) {
        let latest: MonotonicInstant = max(self.instant ?? instant, instant)
        nanoseconds.store(latest.nanoseconds, ordering: .releasing)
    }

    /// Makes the view count as stale until the next confirmation, whatever its age. The machine may have been paused,
    /// so the measured age may be too small.
    func doubtAge() { nanoseconds.bitwiseOr(Self.doubtBit, ordering: .releasing) }

    /// Makes the view count as never confirmed, and therefore stale.
    package func clear() {
        nanoseconds.store(0, ordering: .releasing)
    }
}
