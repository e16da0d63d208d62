import Instants
import MemberCore
import Raft
import TrustStore

/// What the request threads of one member see. Only effects change it, so the checks never rely on the core's own opinion.
final class PublishedView {
    private(set) var state: TrustState
    private(set) var applied: AppliedPosition
    private(set) var rule: FreshnessRule
    private(set) var refusesWhenStale: Bool
    private(set) var isQuarantined = false
    private(set) var haltedAt: TrueTime?
    var confirmedAt: MonotonicInstant?
    var isTimeKnown = false
    /// The number of `Checker.revokedEverywhere` tokens that this state is known to reject.
    var checkedTokenCount = 0

    init(state: TrustState, applied: AppliedPosition) {
        self.state = state
        self.applied = applied
        rule = FreshnessRule(state.settings)
        refusesWhenStale = state.settings.stalenessPolicy == .refuse
    }

    var index: LogIndex { applied.index }

    func publish(_ state: TrustState, at applied: AppliedPosition) {
        self.state = state
        self.applied = applied
        let settings = state.settings
        rule = FreshnessRule(settings)
        refusesWhenStale = settings.stalenessPolicy == .refuse
        checkedTokenCount = 0
    }

    func setLifecycle(_ lifecycle: Lifecycle, at time: TrueTime) {
        isQuarantined = lifecycle.isQuarantined
        if lifecycle.haltReason != nil { haltedAt = haltedAt ?? time }
    }

    /// Returns true if `Member.vouch` would pass on a positive verdict at this instant.
    func vouches(at now: MonotonicInstant) -> Bool { isTimeKnown && rule.judge(point: confirmedAt, now: now).vouches }
}
