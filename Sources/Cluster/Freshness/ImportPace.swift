import EventLoop
import HashTreeCollections
import Raft
import TrustStore

/// Keeps a long list from running away from the replicas. Voters alone commit, and a replica that is more than
/// `max_staleness` behind them refuses every token.
///
/// No more parts are under way than the replicas have applied in the last second: so they are about a second behind,
/// whatever the network and their processors can do. A pure value.
struct ImportPace {
    private static let span: Duration = .seconds(1)
    /// A revocation must not hang on those who only say that they are coming.
    static let patience: Duration = .seconds(2)
    static let partsMax = 1_024

    private var underWay: [LogIndex] = []
    private var arrivals: [MonotonicInstant] = []

    mutating func committed(_ part: LogIndex) { underWay = underWay.suffix(Self.partsMax - 1) + [part] }

    /// - Parameter applied: of each replica that is worth waiting for. The slowest tenth is not.
    mutating func hasRoom(applied: [LogIndex], now: MonotonicInstant) -> Bool {
        let reached = applied.isEmpty ? .max : applied.sorted()[applied.count / 10]
        arrivals = arrivals.filter { now - $0 < Self.span } + underWay.filter { $0 <= reached }.map { _ in now }
        underWay.removeAll { $0 <= reached }
        return underWay.count < max(1, arrivals.count)
    }
}

extension Node {
    /// As `propose`, for one part of a long list.
    func propose(part: any Change, by actor: TrustStore.Actor, timeout: Duration) async throws(ProposeError)
        -> Committed
    {
        let deadline = MonotonicInstant.now() + ImportPace.patience
        await learnOfOthers()
        while run == .running, .now() < deadline, !importPace.hasRoom(applied: appliedByReplicas, now: .now()) {
            await pause(for: timing.tick)
            await learnOfOthers()
        }
        let committed = try await propose(part, by: actor, requestID: .random(), timeout: timeout)
        importPace.committed(committed.index)
        return committed
    }

    /// Of those that accept tokens now: who is away, or stale already, gains nothing by a wait.
    private var appliedByReplicas: [LogIndex] {
        let (now, bound) = (MonotonicInstant.now(), UInt64(clamping: state.settings.maxStalenessMilliseconds))
        return state.members.keys.compactMap { member in
            guard !votes(member), let last = news.recent(of: member, now: now), last.ageMilliseconds ?? .max < bound
            else { return nil }
            return last.appliedIndex
        }
    }
}
