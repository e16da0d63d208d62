import EventLoop
import HashTreeCollections
import Raft
import TrustStore

/// What a voter told a replica of the members that it does not hear itself.
struct AccountTable {
    /// Told once there is an answer, or none is waited for any more.
    typealias Waiter = () -> Void

    /// Asked so often while somebody waits for what the others have applied.
    static let period: Duration = .milliseconds(100)
    /// An answer is as good as new for so long: whoever looks at a page asks for several things at once.
    static let freshFor: Duration = .milliseconds(200)
    static let patience: Duration = .milliseconds(500)

    private(set) var told: [MemberID: ReceivedReport] = [:]
    private(set) var sights: [MemberID: PeerSight] = [:]
    private var toldAt: MonotonicInstant?
    private var questions = Throttle(period)
    private var waiters: [(until: MonotonicInstant, waiter: Waiter)] = []

    func isFresh(now: MonotonicInstant) -> Bool { toldAt.map { now - $0 < Self.freshFor } ?? false }

    var isAwaited: Bool { !waiters.isEmpty }

    mutating func wait(now: MonotonicInstant, _ waiter: @escaping Waiter) {
        waiters.append((now + Self.patience, waiter))
    }

    /// Whether to ask again now.
    mutating func takeQuestion(now: MonotonicInstant) -> Bool { questions.admits(now) }

    mutating func heard(_ accounts: [PeerAccount], at now: MonotonicInstant, wallClock: Int64) {
        for account in accounts {
            let milliseconds = Int64(clamping: account.ageMilliseconds)
            let at = now - .milliseconds(milliseconds)
            if let known = told[account.member], known.at >= at { continue }
            told[account.member] = ReceivedReport(report: account.report, at: at, wallClock: wallClock - milliseconds)
            sights[account.member] = account.sight
        }
        toldAt = now
        release { _ in true }
    }

    mutating func expire(now: MonotonicInstant) { release { $0 <= now } }

    mutating func endWaits() { release { _ in true } }

    private mutating func release(_ isDue: (MonotonicInstant) -> Bool) {
        let due = waiters.filter { isDue($0.until) }
        waiters.removeAll { isDue($0.until) }
        for entry in due { entry.waiter() }
    }

    mutating func keep(where isKnown: (MemberID) -> Bool) {
        told = told.filter { isKnown($0.key) }
        sights = sights.filter { isKnown($0.key) }
    }
}

extension Node {
    /// The newest report of a member: its own, or the one that a voter passed on.
    func latestReport(of member: MemberID) -> ReceivedReport? {
        guard let relayed = accounts.told[member] else { return reports[member] }
        guard let own = reports[member] else { return relayed }
        return own.at >= relayed.at ? own : relayed
    }

    /// Before a replica says how the others are.
    func learnOfOthers() async {
        let now = MonotonicInstant.now()
        guard isReplica, run == .running, !accounts.isFresh(now: now) else { return }
        await withCheckedContinuation(isolation: self) { continuation in
            accounts.wait(now: now) { continuation.resume() }
            askForAccounts(now: now)
        }
    }

    /// One voter is asked, the leader if there is one: it knows best what the others have applied.
    func askForAccounts(now: MonotonicInstant) {
        accounts.expire(now: now)
        guard accounts.isAwaited || (isReplica && effects.isWaiting) else { return }
        let voters = core.configuration.voters.filter { $0 != identity.id }
        let candidates = (core.leader.map { [$0] } ?? []) + voters.shuffled()
        guard accounts.takeQuestion(now: now) else { return }
        // Without any there is nothing to wait for.
        if !candidates.contains(where: { send(.accountsAsked, to: $0) }) { accounts.endWaits() }
    }

    func ownAccounts(now: MonotonicInstant) -> [PeerAccount] {
        func age(_ instant: MonotonicInstant) -> UInt64 {
            UInt64(clamping: (now - instant).nanosecondsClamped / 1_000_000)
        }
        let heard = reports.sorted { $0.key < $1.key }.map { member, received in
            PeerAccount(
                member: member, ageMilliseconds: age(received.at), report: received.report, sight: sights.told[member])
        }
        // Of one that was removed no more than what it had applied: it may go on accepting tokens for a while.
        let removed = removedSeen.sorted { $0.key < $1.key }.map { member, seen in
            PeerAccount(
                member: member, ageMilliseconds: age(seen.at), report: PeerReport(appliedIndex: seen.appliedIndex),
                sight: nil)
        }
        return heard + removed
    }

    /// Only voters hear everybody, and know by which bound a member went that was removed.
    func heard(_ told: [PeerAccount], from member: MemberID) {
        guard votes(member) else { return }
        let now = MonotonicInstant.now()
        accounts.heard(
            told.filter { $0.member != identity.id && state.members[$0.member] != nil }, at: now,
            wallClock: WallClock.nowMilliseconds())
        for account in told {
            guard let seen = removedSeen[account.member], seen.appliedIndex < account.report.appliedIndex else {
                continue
            }
            removedSeen[account.member] = RemovalSeen(at: seen.at, appliedIndex: account.report.appliedIndex)
        }
        settleEffects(now: now)
    }
}

extension PeerReport {
    /// Of somebody of whom nothing else is known.
    fileprivate init(appliedIndex: LogIndex) {
        self.init(
            appliedIndex: appliedIndex, commitIndex: .zero, term: .zero, isLeader: false, ageMilliseconds: nil,
            wallClockMilliseconds: 0, version: "", featureLevel: 0, lineageCounter: 0, digest: nil)
    }
}
