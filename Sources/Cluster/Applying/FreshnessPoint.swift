package import EventLoop
import Synchronization

/// The newest moment at which one view was provably current; written by the cluster loop, read by
/// every request loop.
///
/// It belongs to its view and ends with it: a proof that comes after the view was replaced is a proof
/// of the newer one, and must not make a request that still holds the older one look fresh.
///
/// One atomic word: request loops read it on every verification and must not wait for the cluster loop.
package final class FreshnessPoint: Sendable {
    /// Nanoseconds of the boot-time clock; zero until the first proof.
    private let nanoseconds: Atomic<UInt64>
    /// Set in `nanoseconds` while the age is in doubt.
    private static let doubtBit: UInt64 = 1 << 63

    /// - Parameter instant: what the view before this one had proved. A newer view holds all that an
    ///   older one held, so it is at least as current.
    package init(continuing instant: MonotonicInstant? = nil) {
        nanoseconds = Atomic(instant?.nanoseconds ?? 0)
    }

    init(copying other: FreshnessPoint) {
        nanoseconds = Atomic(other.nanoseconds.load(ordering: .acquiring))
    }

    package var instant: MonotonicInstant? { reading.instant }

    var reading: (instant: MonotonicInstant?, isAgeInDoubt: Bool) {
        let word: UInt64 = nanoseconds.load(ordering: .acquiring)
        let value: UInt64 = word & ~Self.doubtBit
        return (value == 0 ? nil : MonotonicInstant(nanoseconds: value), word != value)
    }

    /// Points only move forward: an older proof that arrives late proves nothing new.
    package func advance(to instant: MonotonicInstant) {
        nanoseconds.store(max(self.instant ?? instant, instant).nanoseconds, ordering: .releasing)
    }

    /// See `Effect.doubtAge`.
    func doubtAge() { nanoseconds.bitwiseOr(Self.doubtBit, ordering: .releasing) }

    /// This member can no longer prove anything (it stopped): it is stale from now on.
    package func clear() {
        nanoseconds.store(0, ordering: .releasing)
    }
}
