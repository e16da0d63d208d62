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
    /// Before a replica says how the others are.
    func learnOfOthers() async {
        await withCheckedContinuation(isolation: self) { continuation in learnOfOthers { continuation.resume() } }
    }

    func learnOfOthers(then goOn: @escaping () -> Void) {
        let now = MonotonicInstant.now()
        guard isReplica, run == .running, !news.accounts.isFresh(now: now) else { return goOn() }
        news.accounts.wait(now: now, goOn)
        askForAccounts(now: now)
    }

    /// One voter is asked, the leader if there is one: it knows best what the others have applied.
    func askForAccounts(now: MonotonicInstant) {
        news.accounts.expire(now: now)
        guard news.accounts.isAwaited || (isReplica && waiters.effects.isWaiting) else { return }
        let candidates = (core.leader.map { [$0] } ?? []) + otherVoters.shuffled()
        guard news.accounts.takeQuestion(now: now) else { return }
        // Without any there is nothing to wait for.
        if !candidates.contains(where: { send(.accountsAsked, to: $0) }) { news.accounts.endWaits() }
    }

    /// Only voters hear everybody, and know by which bound a member went that was removed.
    func heard(_ told: [PeerAccount], from member: MemberID) {
        guard votes(member) else { return }
        let now = MonotonicInstant.now()
        news.accounts.heard(
            told.filter { $0.member != identity.id && state.members[$0.member] != nil }, at: now,
            wallClock: WallClock.nowMilliseconds())
        removals.heard(told)
        settleEffects(now: now)
    }
}
