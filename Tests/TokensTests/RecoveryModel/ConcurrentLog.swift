import Crypto
import EventLoop
import HashTreeCollections
import Notation
import Raft
import Storage
import Tokens
import TrustStore

@testable import Cluster

/// One history of a cluster in which several callers revoke credentials concurrently.
struct ConcurrentLog {
    typealias Oracle = RecoveryOracle

    /// What one caller revokes. Each step is one log entry.
    struct Job: CustomStringConvertible {
        let caller: String
        /// False if each step is a request of its own, so that a restore needs `--drop-through`.
        let isOneRequest: Bool
        var steps: [Oracle.Step] = []
        var indexes: [UInt64] = []

        var description: String {
            let entries = zip(indexes, steps).map { "\($0) \($1)" }.joined(separator: ", ")
            return "\(caller), in \(isOneRequest ? "one request" : "separate requests"): \(entries)"
        }
    }

    /// The source of the keys and the certificates. Its state is the backup.
    let origin: RecoveryHistory
    let backup: Replay
    /// The entries after the backup.
    private(set) var entries: [Entry] = []
    private var end: Replay

    init(after backup: Replay, of origin: RecoveryHistory) {
        self.origin = origin
        self.backup = backup
        end = backup
    }

    /// The keys and the clients that are accepted at the end of the log. Their numbers do not overlap.
    var accepted: Set<Int> {
        let now = WallClock.nowSeconds()
        let ring = KeyRing.of(end.state, unseal: { _ in nil }, unsealImported: { _ in nil })
        let view = TokenView(state: end.state, keys: ring)
        let keys = Oracle.keys.filter { key in
            view.state.namedTokens[RecoveryHistory.hash(key).tokenID].map { view.standing(of: $0, at: now) } == .works
        }
        let clients = origin.clients.filter { view.refusal(of: $0.value, at: now) == nil }
        return Set(keys).union(clients.keys)
    }

    // MARK: Revoking

    /// Logs one job for each caller, with their entries in a random order.
    mutating func run(_ callers: [String], using random: inout SplitMix64) throws -> [Job] {
        var jobs = callers.map { Job(caller: $0, isOneRequest: Int.random(in: 0..<4, using: &random) > 0) }
        let turns = jobs.indices.flatMap { repeatElement($0, count: Int.random(in: 1...3, using: &random)) }
        for turn in turns.shuffled(using: &random) {
            guard let (step, change) = revocation(using: &random) else { continue }
            let index = end.applied.index.next
            let firstIndex = jobs[turn].indexes.first ?? index.rawValue
            var actor = Actor(id: jobs[turn].caller, method: "unix", address: nil)
            actor.request = "\(actor.id)-\(jobs[turn].isOneRequest ? firstIndex : index.rawValue)"
            guard try append(change, by: actor) else { continue }
            jobs[turn].steps.append(step)
            jobs[turn].indexes.append(index.rawValue)
        }
        return jobs.filter { !$0.steps.isEmpty }
    }

    private func revocation(using random: inout SplitMix64) -> (Oracle.Step, any Change)? {
        let key = Int.random(in: Oracle.keys, using: &random)
        let id = RecoveryHistory.hash(key).tokenID
        let owner = Oracle.owner(of: key)
        switch Int.random(in: 0..<12, using: &random) {
        case 0..<3:
            return (.revokeKey(key), RevokeToken(tokenID: id, expiresAt: nil, reason: "leak"))
        case 3..<5:
            return (.revokeKeys([key]), RevokeTokens([.init(id: id, expiresAt: nil)], reason: "list"))
        case 5:
            return (.revokeOwner(owner), Revoke(.subject("owner\(owner)", before: nil), reason: nil))
        case 6:
            return (.suspend(owner: owner, true), SuspendSubject("owner\(owner)", reason: nil))
        case 7:
            guard let record = end.state.namedTokens[id] else { return nil }
            var edit = APIKeyEdit(of: record)
            edit.isDisabled = true
            return (.disable(key: key, true), EditAPIKeys([edit]))
        default:
            let client = Int.random(in: Oracle.clients, using: &random)
            let fingerprint = origin.clients[client]?.fingerprint ?? ""
            return (.revokeClient(client), Revoke(.certificate(fingerprint: fingerprint), reason: nil))
        }
    }

    /// Returns false, and logs nothing, if the cluster rejects the change.
    private mutating func append(_ change: any Change, by actor: Actor) throws -> Bool {
        let index = end.applied.index.next
        let proposal = TrustStore.Proposal(
            requestID: .random(), proposedAfter: end.applied.index, actor: actor, change: change)
        let command = Command(proposal, stampedAtMilliseconds: WallClock.nowMilliseconds())
        guard case .done = end.state.applying(command, at: index).outcome else { return false }
        try append([Entry(index: index, term: end.applied.position.term, kind: .command, payload: command.encode())])
        return true
    }

    private mutating func append(_ new: [Entry]) throws {
        try end.apply(new)
        entries += new
    }

    // MARK: Restoring

    /// The history that a restore begins. It replays this log up to the mistake, or to its end if there is none.
    func restored(without mistake: Job?, alongside others: [AbandonedHistory] = [], scratch: String = "") throws
        -> ConcurrentLog
    {
        let limit = mistake.map { ReplayLimit.index($0.indexes[0] - 1) }
        let history = try ReplayedHistory(entries, after: backup, until: limit)
        var request = RevocationReview.Request()
        request.keepsRevocations = true
        request.histories = others
        if let mistake, !mistake.isOneRequest { request.mistakeEnd = mistake.indexes.last }
        let number = UInt8(others.count + 2)
        let member = NewMember(
            id: MemberID(high: 2, low: UInt64(number)), name: "m\(number)", addresses: ["10.0.0.\(number):8443"],
            publicKey: [3, number], certificate: [4, number])
        var rebuilding = try Rebuilding(
            after: history.kept, hardState: HardState(), RebuildCluster(origin: .backup, member: member))
        _ = try RevocationReview(
            request, after: history, hasLimit: limit != nil, in: &rebuilding,
            custody: KeyCustody(dataKey: SecretBytes(count: 32), clusterID: "c"), scratch: scratch)
        var restored = ConcurrentLog(after: backup, of: origin)
        try restored.append(history.keptEntries + rebuilding.entries)
        return restored
    }

    /// This history as a restore of another one finds it in the backup directory.
    func abandoned(after commonIndex: UInt64, backupPath: String) throws -> AbandonedHistory {
        var export = LaterEntries(after: backup.applied.index.rawValue, chain: AppliedPoint(backup.applied).chain)
        for entry in entries {
            try export.take(
                index: entry.index.rawValue, term: entry.term.rawValue, kind: UInt64(entry.kind.rawValue),
                bytes: entry.payload, chain: LogChain.link(entry, after: export.chain))
        }
        return AbandonedHistory(
            path: "export", commonIndex: commonIndex, rebuilds: RebuildHistory(of: end.state),
            sources: [AbandonedHistory.Source(backupPath: backupPath, entries: export)], isCommitted: true)
    }
}
