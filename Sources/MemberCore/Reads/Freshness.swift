package import Instants
import Raft
package import TrustStore

/// How old the newest moment is at which this member's view was provably current.
package struct Freshness: Equatable, Sendable {
    /// Whole milliseconds; nil when currency was never proven since the start.
    package let ageMilliseconds: Int64?
    /// Whether the view is younger than `max_staleness` (docs/architecture.md, "Freshness").
    package let isFresh: Bool
    /// Whether this member may vouch for others' tokens now: while it is fresh, and under the policy `serve` beyond that,
    /// with a warning. A view that was never proven current since the start vouches for nothing under either policy.
    package let vouches: Bool

    package init(ageMilliseconds: Int64?, isFresh: Bool, vouches: Bool) {
        self.ageMilliseconds = ageMilliseconds
        self.isFresh = isFresh
        self.vouches = vouches
    }
}

/// `StalenessBound` in this layer's types.
package struct FreshnessRule: Equatable, Sendable {
    private let bound: StalenessBound
    private let policy: StalenessPolicy

    package init(maxStalenessMilliseconds: Int64, policy: StalenessPolicy = .refuse) {
        bound = StalenessBound(milliseconds: maxStalenessMilliseconds)
        self.policy = policy
    }

    package init(_ settings: ClusterSettings) {
        self.init(maxStalenessMilliseconds: settings.maxStalenessMilliseconds, policy: settings.stalenessPolicy)
    }

    init(_ context: MemberContext) {
        self.init(maxStalenessMilliseconds: context.settings.maxStalenessMilliseconds, policy: context.state.stalenessPolicy(of: context.id))
    }

    package var maxStalenessMilliseconds: Int64 { bound.milliseconds }
    package var ageMaxMilliseconds: Int64 { bound.ageMaxMilliseconds }

    /// - Parameter isAgeInDoubt: True if the clock may have missed a pause since `point`. The age is then at least the bound.
    package func judge(point: MonotonicInstant?, isAgeInDoubt: Bool = false, now: MonotonicInstant) -> Freshness {
        let age = bound.age(of: point?.nanoseconds, at: now.nanoseconds).map { isAgeInDoubt ? max($0, bound.milliseconds) : $0 }
        let isFresh = bound.isFresh(age: age)
        return Freshness(ageMilliseconds: age, isFresh: isFresh, vouches: isFresh || (policy == .serve && age != nil))
    }
}
