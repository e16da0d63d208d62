import EventLoop
import Raft

/// Which of a leader's messages wait for more while changes come in a stream (docs/consensus.md §9).
///
/// A message, a sync and a new view cost the same for one entry as for fifty. So entries go at once only to as many voters as a
/// majority needs, and word of a commit only to members that have asked for something; the others get both a little later, in one
/// piece. Nothing relies on it: the network may delay or drop any message.
struct Pacing {
    /// Nothing is held for longer.
    static let gatheringTime: Duration = .milliseconds(25)
    /// A stream is so many batches in a row, each soon after the one before (`BatchRhythm`).
    static let streamBatchesMin = 8
    /// So long after a member has passed on a change or a read, somebody there may be waiting.
    static let attentionTime: Duration = .milliseconds(50)
    /// Of the entries that are held for one member. More are worth a write of their own.
    static let heldBytesMax = 64 << 10

    private struct Held {
        var append: Message?
        /// A heartbeat that only tells of a commit.
        var notice: Message?

        var messages: [Message] { [append, notice].compactMap(\.self) }
    }

    private var held: [MemberID: Held] = [:]
    /// Voters, first the one that was last in time for a commit.
    private var quickest: [MemberID] = []
    private var askedAt: [MemberID: MonotonicInstant] = [:]
    private var rhythm = BatchRhythm()
    private var lastRound: UInt64?
    /// The commit index of the newest append, and what that was when nothing was held for the last time.
    private var commit = (newest: LogIndex.zero, told: LogIndex.zero)

    var isHolding: Bool { !held.isEmpty }

    func isStream(at now: MonotonicInstant) -> Bool { rhythm.isStream(at: now) }

    // MARK: - What the leader notices

    mutating func proposedBatch(of count: Int = 1, at now: MonotonicInstant) { rhythm.noteBatch(of: count, at: now) }

    mutating func asked(by member: MemberID, at now: MonotonicInstant) { askedAt[member] = now }

    /// For a voter that has acknowledged what was not committed yet, or that gets its entries at once anyway.
    mutating func count(on voter: MemberID) {
        guard quickest.first != voter else { return }
        quickest.removeAll { $0 == voter }
        quickest.insert(voter, at: 0)
    }

    mutating func keep(_ known: Set<MemberID>) {
        quickest.removeAll { !known.contains($0) }
        askedAt = askedAt.filter { known.contains($0.key) }
    }

    // MARK: - Sending

    /// Those of one step that leave now, each behind what was held for its receiver.
    mutating func pass(_ messages: [Message], among voters: Configuration, at now: MonotonicInstant) -> [Message] {
        let (isStream, runningRound) = (isStream(at: now), lastRound)
        var leaving: [Message] = []
        for message in messages {
            let mayWait = isStream && !hasAsked(message.to, now)
            switch message.body {
            case .append(let request):
                commit = (request.commit, isStream ? commit.told : request.commit)
                if mayWait, held[message.to]?.append == nil, isNeeded(message.to, by: message.from, among: voters) {
                    leaving.append(message.naming(commit: commit.told))
                } else {
                    gather(message, holds: mayWait && !isNeeded(message.to, by: message.from, among: voters), &leaving)
                }
            case .heartbeat(let heartbeat):
                lastRound = heartbeat.round
                if mayWait, heartbeat.round == runningRound {
                    held[message.to, default: Held()].notice = message
                } else {
                    if let append = held.removeValue(forKey: message.to)?.append { leaving.append(append) }
                    leaving.append(message)
                }
            default:
                if let waiting = held.removeValue(forKey: message.to) { leaving += waiting.messages }
                leaving.append(message)
            }
        }
        return leaving
    }

    /// All that is held.
    mutating func release() -> [Message] {
        defer { held.removeAll(keepingCapacity: true) }
        commit.told = commit.newest
        return held.values.flatMap(\.messages)
    }

    /// An append goes with the one that is held, and says all that a notice would.
    private mutating func gather(_ append: Message, holds: Bool, _ leaving: inout [Message]) {
        var whole = append
        if let earlier = held.removeValue(forKey: append.to)?.append {
            if let joined = earlier.joined(with: append) { whole = joined } else { leaving.append(earlier) }
        }
        if holds, Self.isSmall(whole) { held[append.to] = Held(append: whole) } else { leaving.append(whole) }
    }

    private func hasAsked(_ member: MemberID, _ now: MonotonicInstant) -> Bool {
        askedAt[member].map { now - $0 < Self.attentionTime } ?? false
    }

    /// Any voter is, until so many others are known to be quicker that they make a majority with the leader.
    private func isNeeded(_ member: MemberID, by leader: MemberID, among voters: Configuration) -> Bool {
        guard voters.isVoter(member) else { return false }
        let quicker = quickest.prefix { $0 != member }.count { $0 != leader && voters.isVoter($0) }
        return quicker + (voters.isVoter(leader) ? 1 : 0) < voters.majority
    }

    /// One without entries asks where the receiver's log ends.
    private static func isSmall(_ message: Message) -> Bool {
        guard case .append(let request) = message.body, !request.entries.isEmpty else { return false }
        return request.entries.reduce(0) { $0 + $1.payload.count } <= heldBytesMax
    }
}
