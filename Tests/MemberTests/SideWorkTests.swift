import EventLoop
import HashTreeCollections
import Raft
import Storage
import Synchronization
import Testing
import TrustStore

@testable import Cluster

@Suite("The state file is written concurrently with the log", .timeLimit(.minutes(30)))
struct SideWorkTests {
    private static let admin = TrustStore.Actor(id: "test", method: "unix", address: nil)

    /// Work that runs until the test sets `mayEnd`.
    private final class SlowWork: Sendable {
        let mayEnd = Atomic(false)

        func begin(on side: SideWork) {
            side.finish()
            side.begin({ [self] in while !mayEnd.load(ordering: .relaxed) {} }, end: { _ in })
        }
    }

    /// Applies changes as the cluster loop does.
    private struct Applier {
        var state: TrustState
        var point: AppliedPoint

        mutating func apply(_ changes: [any Change], telling worker: StorageWorker, writesLogFirst: Bool = true) {
            var packed = PackedChanges()
            var entries: [Entry] = []
            for change in changes {
                let proposal = TrustStore.Proposal(
                    requestID: .random(), proposedAfter: point.position.index, actor: admin, change: change)
                point.position = LogPosition(term: point.position.term, index: point.position.index.next)
                let command = Command(proposal, stampedAtMilliseconds: state.appliedAtMilliseconds)
                packed.append(contentsOf: state.apply(command, at: point.position.index).changes)
                entries.append(
                    Entry(
                        index: point.position.index, term: point.position.term, kind: .command,
                        payload: command.encode()))
            }
            // The stopped member's log may already go beyond its state.
            let operation = StorageOperation(
                id: point.position.index.rawValue, entries: entries.filter { $0.index > worker.log.lastIndex })
            worker.append(operation, drainLater: {})
            if writesLogFirst { worker.drain() }
            worker.record(packed, through: point)
        }

        /// Returns changes for more rows than may be pending. The last one revokes the subject `name`.
        static func many(_ name: String) -> [any Change] {
            let ids = (0..<StorageWorker.stateChangesMax).map {
                RevokeToken(tokenID: "\(name)-\($0)", expiresAt: nil, reason: nil)
            }
            return ids + [Revoke(.subject(name, before: 1), reason: nil)]
        }
    }

    @Test("changes commit while a write to the state file is slow, and are stored in it afterwards")
    func slowFile() async throws {
        let home = try TestDirectory()
        let member = try await home.ready()
        let slow = SlowWork()
        await member.storage.ask { slow.begin(on: $0.side) }
        let committed = try? await member.propose(
            RevokeToken(tokenID: "one", expiresAt: nil, reason: nil), by: Self.admin)
        slow.mayEnd.store(true, ordering: .relaxed)
        await member.stop()
        #expect(committed != nil)
        #expect(try Self.stored(in: home, of: member.clusterID).revokedTokens.contains("one"))
    }

    @Test("the storage thread waits for the state file when too many rows are pending")
    func bounded() async throws {
        try await withWorker { worker, applier, _ in
            var hasEnded = false
            worker.side.begin({}, end: { _ in hasEnded = true })
            applier.apply([RevokeToken(tokenID: "one", expiresAt: nil, reason: nil)], telling: worker)
            let hasWaitedForFew = hasEnded
            applier.apply(Applier.many("many"), telling: worker)
            return !hasWaitedForFew && hasEnded
        }
    }

    @Test("the member's own join is saved without waiting for the timer")
    func ownJoin() async throws {
        try await withWorker { worker, applier, _ in
            worker.joinedAt = applier.point.position.index.next.next
            let areStored = ["earlier", "join"].map { id in
                applier.apply([RevokeToken(tokenID: id, expiresAt: nil, reason: nil)], telling: worker)
                worker.side.finish()
                return worker.storedThrough == applier.point.position.index
            }
            return areStored == [false, true]
        }
    }

    @Test("rows are stored only after their entries are in the log")
    func logComesFirst() async throws {
        try await withWorker { worker, applier, _ in
            applier.apply(Array(Applier.many("early").prefix(100)), telling: worker, writesLogFirst: false)
            let isStoredEarly = worker.isStateStored(through: applier.point.position.index)
            worker.drain()
            return !isStoredEarly && worker.isStateStored(through: applier.point.position.index)
        }
    }

    enum Need: CaseIterable {
        case reserve, snapshot, auditSpan, auditRecords
    }

    @Test("using the files or the reserve first waits for the background write", arguments: Need.allCases)
    func takenBack(need: Need) async throws {
        try await withWorker { worker, _, statePath in
            var hasEnded = false
            worker.side.begin({}, end: { _ in hasEnded = true })
            switch need {
            case .reserve: _ = try? worker.withReserve { () throws(StorageError) in throw .diskFull(file: statePath) }
            case .snapshot: try? worker.audit.logWillBeReplaced()
            case .auditSpan: _ = worker.audit.span()
            case .auditRecords: _ = try? worker.audit.source(after: .zero, through: .max, countMax: 1, bytesMax: 1)
            }
            return hasEnded
        }
    }

    @Test("rows that hit a full disk are written later, before newer rows")
    func fullDisk() async throws {
        try await withWorker { worker, applier, statePath in
            guard let fault = DescriptorFault(DescriptorFault.full, under: statePath + "-wal") else { return false }
            applier.apply(Applier.many("early"), telling: worker)
            applier.apply([WithdrawRevocation(id: "\(applier.point.position.index)")], telling: worker)
            let isStoredWithoutSpace = worker.isStateStored(through: applier.point.position.index)
            fault.heal()
            return !isStoredWithoutSpace && applier.state.broadRevocations.keys.isEmpty
        }
    }

    /// Runs `body` in one turn of a worker's loop. Expects that it returns true, and that the state file then contains
    /// everything that it applied.
    private func withWorker(
        _ body: @escaping @Sendable (StorageWorker, inout Applier, _ statePath: String) -> Bool
    )
        async throws
    {
        let home = try TestDirectory()
        let member = try await home.ready()
        let identity = StoreIdentity(clusterID: member.clusterID, memberID: member.id)
        await member.stop()
        let loop = try EventLoop(name: "test")
        defer { loop.shutdown() }
        let statePath = home.path + "/state.db"
        let storage = try StorageThread(
            clusterLoop: loop, statePath: statePath,
            settings: StorageSettings(
                entriesPerSync: .max, reservePath: home.path + "/reserve", reserveBytesMax: 0,
                isReserveReleased: false,
                archivePath: home.path + "/audit.db", auditRetention: .everything))
        let start = try await storage.open(snapshotDirectory: home.path + "/snapshots", clusterID: identity.clusterID) {
            () throws(StorageError) in
            let (stores, state) = try MemberStores.open(
                logPath: home.path + "/log.db", statePath: statePath, archivePath: home.path + "/audit.db",
                identity: identity)
            return (stores, Applier(state: state, point: stores.state.applied))
        }
        let outcome = await storage.ask { worker in
            var applier = start
            return (holds: body(worker, &applier, statePath), state: applier.state)
        }
        await storage.close()
        #expect(outcome?.holds == true)
        let isStored = try Self.stored(in: home, of: identity.clusterID) == outcome?.state
        #expect(isStored)
    }

    private static func stored(in home: TestDirectory, of clusterID: String) throws -> TrustState {
        let (store, state) = try StateStore.load(path: home.path + "/state.db", clusterID: clusterID)
        try store.close()
        return state
    }
}
