import EventLoop
import HashTreeCollections
import Raft
import TrustStore

/// When this member learnt of each removal: a removed member may go on accepting tokens from what it knew, until it is
/// stale. A pure value.
struct Removals {
    private struct Seen {
        let at: MonotonicInstant
        /// What the member had said to have applied; zero when that is not known.
        var appliedIndex: LogIndex
    }

    private var seen: [MemberID: Seen] = [:]
    /// Who knocked since, and was told.
    private var told: Set<MemberID> = []

    /// After a start a removal counts as seen just now: how long ago it was applied is not known by this clock.
    mutating func follow(_ state: TrustState, _ news: PeerNews, now: MonotonicInstant) {
        seen = seen.filter { state.removedMembers[$0.key] != nil }
        told = told.filter { state.removedMembers[$0] != nil }
        for id in state.removedMembers.keys where seen[id] == nil {
            seen[id] = Seen(at: now, appliedIndex: news.latest(of: id)?.report.appliedIndex ?? .zero)
        }
    }

    mutating func told(_ member: MemberID) { told.insert(member) }

    /// For a replica that asks: no more than what each had applied.
    func accounts(now: MonotonicInstant) -> [PeerAccount] {
        seen.sorted { $0.key < $1.key }.map { member, seen in
            let report = PeerReport(
                appliedIndex: seen.appliedIndex, commitIndex: .zero, term: .zero, isLeader: false, ageMilliseconds: nil,
                wallClockMilliseconds: 0, version: "", featureLevel: 0, lineageCounter: 0, digest: nil)
            return PeerAccount(member: member, age: now - seen.at, report: report, sight: nil)
        }
    }

    /// - Parameter accounts: of a voter.
    mutating func heard(_ accounts: [PeerAccount]) {
        for account in accounts {
            guard let known = seen[account.member]?.appliedIndex else { continue }
            seen[account.member]?.appliedIndex = max(known, account.report.appliedIndex)
        }
    }

    /// That one was told does not prove that it heard. One that may go by an older bound or policy counts for as long as
    /// any bound; under the policy `serve` an untold one counts for good.
    func thatMayAcceptTokens(_ state: TrustState, now: MonotonicInstant) -> [EffectWaiters.Progress] {
        let since = state.cluster?.freshnessSince ?? .zero
        return state.removedMembers.values.sorted { ($0.index, $0.id) < ($1.index, $1.id) }.compactMap { removed in
            guard state.settings.stalenessPolicy == .refuse else {
                // What a recovery left behind is no part of this cluster any more.
                if removed.isLeftBehind || told.contains(removed.id) { return nil }
                return EffectWaiters.Progress(member: removed.name, index: .zero, refusesWhenStale: false)
            }
            let seen = seen[removed.id] ?? Seen(at: now, appliedIndex: .zero)
            let goesByThis = seen.appliedIndex >= since
            let longest = ClusterSettings.maxStalenessRange.upperBound
            let bound = goesByThis ? state.settings.maxStalenessMilliseconds : longest
            guard now - seen.at <= Node.certainlyStale(after: bound) else { return nil }
            return EffectWaiters.Progress(member: removed.name, index: .zero, refusesWhenStale: goesByThis)
        }
    }
}
