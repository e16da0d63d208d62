import EventLoop
import HashTreeCollections
import Logging
import Raft
import TrustStore

/// Starts removing replicas that have been offline for `forget_after_seconds`, and removes silent ephemeral
/// verifiers.
///
/// The time is measured on this leader's monotonic clock, from when it first saw the member at the earliest. A wall
/// clock jump or a cluster shutdown therefore does not count as time offline.
struct ForgetReplicas: Duty {
    static let ephemeralSilenceMax: Duration = .seconds(30)

    private var looks = Throttle(.seconds(1))
    private var awaySince: [MemberID: MonotonicInstant] = [:]

    mutating func perform(_ round: inout Round) {
        let limit = round.state.settings.forgetAfterSeconds
        guard looks.admits(round.now) else { return }
        var silent: [MemberID] = []
        defer { round.forget(silent, haveStopped: false) }
        let before = awaySince
        awaySince = [:]
        for member in round.state.members.values
        where member.role == .replica && !member.isLeaving && member.id != round.identity.id
            && (limit > 0 || member.isEphemeral)
        {
            let known = before[member.id] ?? round.now
            let since = max(known, round.heardAt[member.id] ?? known)
            awaySince[member.id] = since
            if member.isEphemeral, round.now - since >= Self.ephemeralSilenceMax { silent.append(member.id) }
            guard !member.isEphemeral, round.now - since >= .seconds(limit),
                round.proposals.begin("forget \(member.id)", now: round.now)
            else { continue }
            round.logger.notice(
                "removing a replica that has been offline too long", metadata: ["member": "\(member.name)"])
            round.propose(ChangeMember(member.id, expectedVersion: member.version, isLeaving: true))
        }
    }
}

extension Round {
    mutating func forget(_ verifiers: [MemberID], haveStopped: Bool) {
        let due: [MemberID] = verifiers.sorted().prefix(ForgetVerifiers.countMax).filter {
            proposals.begin("forget \($0)", now: now)
        }
        if !due.isEmpty { propose(ForgetVerifiers(due, haveStopped: haveStopped)) }
    }
}
