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
    var isAgeInDoubt: Bool = false
    var isTimeKnown = false
    /// The number of `Checker.revokedEverywhere` tokens that this state is known to reject.
    var checkedTokenCount = 0
    private let member: MemberID
    private let tokens: SimulatedTokens
    /// The latest result of `vouches`, which is called at every event.
    private var probed: (condition: SimulatedTokens.Condition, isAccepted: Bool)?

    init(of member: MemberID, state: TrustState, applied: AppliedPosition, tokens: SimulatedTokens) {
        self.member = member
        self.tokens = tokens
        self.state = state
        self.applied = applied
        rule = Self.rule(of: member, in: state)
        refusesWhenStale = state.stalenessPolicy(of: member) == .refuse
    }

    private static func rule(of member: MemberID, in state: TrustState) -> FreshnessRule {
        FreshnessRule(
            maxStalenessMilliseconds: state.settings.maxStalenessMilliseconds, policy: state.stalenessPolicy(of: member)
        )
    }

    var index: LogIndex { applied.index }

    func publish(_ state: TrustState, at applied: AppliedPosition) {
        self.state = state
        self.applied = applied
        rule = Self.rule(of: member, in: state)
        refusesWhenStale = state.stalenessPolicy(of: member) == .refuse
        checkedTokenCount = 0
        probed = nil
    }

    func setLifecycle(_ lifecycle: Lifecycle, at time: TrueTime) {
        isQuarantined = lifecycle.isQuarantined
        if lifecycle.haltReason != nil { haltedAt = haltedAt ?? time }
    }

    func accepts(_ tokenID: String, at now: MonotonicInstant) -> Bool {
        tokens.isAccepted(tokenID, in: self, condition(at: now))
    }

    /// Returns true if the member accepts a valid token at this instant.
    func vouches(at now: MonotonicInstant) -> Bool {
        let condition: SimulatedTokens.Condition = condition(at: now)
        if let probed, probed.condition == condition { return probed.isAccepted }
        let isAccepted: Bool = tokens.isAccepted(SimulatedTokens.probe, in: self, condition)
        probed = (condition, isAccepted)
        return isAccepted
    }

    /// Returns the `Credence-Valid-For` of an acceptance at this instant.
    func validMilliseconds(at now: MonotonicInstant) -> Int64 {
        rule.validMilliseconds(rule.judge(point: confirmedAt, isAgeInDoubt: isAgeInDoubt, now: now))
    }

    private func condition(at now: MonotonicInstant) -> SimulatedTokens.Condition {
        let freshness: Freshness = rule.judge(point: confirmedAt, isAgeInDoubt: isAgeInDoubt, now: now)
        return SimulatedTokens.Condition(
            isTimeKnown: isTimeKnown, isFresh: freshness.isFresh, vouches: freshness.vouches)
    }
}
