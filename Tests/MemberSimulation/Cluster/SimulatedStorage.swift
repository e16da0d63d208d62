import MemberCore
import Raft
import TrustStore

/// Stands in for the storage thread of one process. Work completes in order, and a crash loses the unfinished work.
final class SimulatedStorage {
    static let failureReason = "input/output error"
    private static let snapshotBytes = 100
    private static let stateSyncDelay = 20...600

    private unowned let process: MemberProcess
    private unowned let cluster: SimulatedCluster
    private unowned let machine: Machine
    private var operations: [StorageOperation] = []
    private var unsyncedUpdates: [(changes: [StateChange], applied: AppliedPosition)] = []
    private var unlogged = UnloggedUpdates<(changes: [StateChange], applied: AppliedPosition)>()
    private var staged: (id: SnapshotID, byteCount: UInt64)?
    private var queue: [(SimulatedStorage) -> Void] = []
    private var busyUntil: TrueTime = 0
    private var isFull = false
    private var hasReportedFull = false
    private(set) var hasFailed = false
    private var isWritingSlowly: Bool = false

    init(of process: MemberProcess) {
        self.process = process
        cluster = process.cluster
        machine = process.machine
    }

    // MARK: - Faults

    var isStalled: Bool { cluster.now < machine.diskStalledUntil }
    var hasUnwrittenTerm: Bool { operations.contains { $0.hardState != nil } }

    func stall(for duration: Duration) { busyUntil = max(busyUntil, cluster.now + duration.microseconds) }

    /// A full disk writes only the operations that Raft marks as essential, and those before them.
    func setFull(_ isFull: Bool) {
        self.isFull = isFull
        enqueue { $0.writeOperations(through: .max) }
    }

    func fail() {
        hasFailed = true
        process.deliver(.diskFailed(Self.failureReason))
    }

    /// Writes the first part of the unfinished operations, as a crash may do.
    func crash() {
        guard !isFull, !hasFailed, !isStalled else { return }
        for operation in operations.prefix(cluster.random.int(in: 0...operations.count)) { write(operation) }
    }

    // MARK: - Log

    func append(_ operation: StorageOperation) {
        operations.append(operation)
        guard machine.syncDelay == 0, !isWritingSlowly else { return writeSlowly() }
        enqueue { $0.writeOperations(through: operation.id) }
    }

    /// As in production, all waiting operations share one write, and a term or a vote takes two syncs.
    private func writeSlowly() {
        guard !isWritingSlowly, let last: UInt64 = operations.last?.id else { return }
        isWritingSlowly = true
        busyUntil = max(busyUntil, cluster.now) + machine.syncDelay * (hasUnwrittenTerm ? 2 : 1)
        enqueue { storage in
            storage.writeOperations(through: last)
            storage.isWritingSlowly = false
            storage.writeSlowly()
        }
    }

    func load(_ request: LoadRequest) {
        enqueue { storage in
            let entries = storage.machine.disk.entries.drop { $0.index < request.first }.prefix {
                $0.index <= request.last
            }
            let found = entries.first?.index == request.first ? Array(entries) : []
            storage.process.handle(.storage(.loaded(LoadedEntries(id: request.id, entries: found))))
        }
    }

    func save(_ lineage: LineageRecord) {
        let evidence: Evidence = process.evidence.durable(in: process.view.state)
        enqueue { storage in
            storage.machine.disk.evidence = evidence
            storage.machine.disk.lineage = lineage
            storage.process.handle(.lineageSaved(counter: lineage.counter))
        }
    }

    private func writeOperations(through id: UInt64) {
        // A verifier's reserve is taken to be used up.
        let hasReserve = !machine.isVerifier
        let last = operations.lastIndex {
            $0.id <= id && (!isFull || $0.isEssential || (hasReserve && $0.needed != nil))
        }
        let written = Array(operations.prefix(last.map { $0 + 1 } ?? 0))
        operations.removeFirst(written.count)
        for operation in written {
            write(operation)
            if operation.install != nil { announceSnapshot() }
        }
        recordLoggedChanges()
        if let newest = written.last { process.handle(.storage(.persisted(upTo: newest.id))) }
        if isFull, !hasReportedFull, operations.contains(where: { $0.id <= id }) {
            hasReportedFull = true
            cluster.coverage.note(.diskFilled)
            process.handle(.diskFull("no space left on device"))
        } else if !isFull, hasReportedFull, operations.isEmpty {
            hasReportedFull = false
            process.handle(.diskRecovered)
        }
    }

    private func write(_ operation: StorageOperation) {
        let snapshot = operation.install.flatMap { descriptor in
            cluster.snapshots.first { $0.id == descriptor.id }?.state
        }
        if snapshot != nil {
            unsyncedUpdates = []
            staged = nil
        }
        machine.disk.perform(operation, snapshot: snapshot)
    }

    // MARK: - State

    /// Stores the rows of applied entries after a delay, so that a restarted member has to apply some entries again.
    func record(_ changes: [StateChange], through applied: AppliedPosition) {
        unlogged.add((changes, applied), through: applied.index)
        recordLoggedChanges()
    }

    private func recordLoggedChanges() {
        let isSyncScheduled = !unsyncedUpdates.isEmpty
        let logged = unlogged.take(loggedThrough: machine.disk.lastIndex)
        unsyncedUpdates += logged.filter { $0.applied.index > machine.disk.state.applied.index }
        guard !isSyncScheduled, !unsyncedUpdates.isEmpty else { return }
        process.schedule(after: cluster.random.milliseconds(in: Self.stateSyncDelay)) { [unowned self] in
            enqueue { $0.syncState() }
        }
    }

    private func syncState() {
        for update in exchange(&unsyncedUpdates, with: []) {
            machine.disk.state.record(update.changes, through: update.applied)
        }
        process.handle(.storage(.stateDurable(through: machine.disk.state.applied.index)))
    }

    // MARK: - Snapshots

    func perform(_ work: SnapshotWork) {
        enqueue { storage in
            if let response = storage.response(to: work) { storage.process.handle(.storage(response)) }
        }
    }

    /// The chunks carry no data. The receiver takes the rows from `SimulatedCluster.snapshots`.
    private func response(to work: SnapshotWork) -> RaftInput? {
        switch work {
        case .prepare(let id, let atLeast):
            syncState()
            guard machine.disk.state.applied.index >= max(atLeast, LogIndex(1)) else {
                return .snapshotUnavailable(id: id)
            }
            return .snapshotReady(id: id, prepareSnapshot())
        case .read(let request):
            let count = min(request.bytesMax, Self.snapshotBytes - Int(request.offset))
            return .chunkRead(LoadedChunk(id: request.id, bytes: Array(repeating: 0, count: max(0, count))))
        case .stage(let descriptor):
            if staged?.id != descriptor.id { staged = (descriptor.id, 0) }
            return .snapshotStaged(descriptor.id, byteCount: staged?.byteCount ?? 0)
        case .write(let chunk):
            if staged?.id == chunk.id, staged?.byteCount == chunk.offset {
                staged?.byteCount += UInt64(chunk.bytes.count)
            }
            return .snapshotStaged(chunk.id, byteCount: staged?.byteCount ?? 0)
        case .verify(let descriptor): return .snapshotVerified(descriptor.id, isSound: staged?.id == descriptor.id)
        case .discard(let id): if staged?.id == id { staged = nil }
        case .release: break
        }
        return nil
    }

    private func prepareSnapshot() -> SnapshotDescriptor {
        let state = machine.disk.state
        let id = SnapshotID(position: state.applied.position, hash: state.applied.digest.effects)
        cluster.snapshots.append((id, state))
        return SnapshotDescriptor(
            id: id, configuration: state.applied.configuration, byteCount: UInt64(Self.snapshotBytes))
    }

    private func announceSnapshot() {
        cluster.coverage.note(.snapshotInstalled)
        do throws(StateLoadError) {
            process.handle(.snapshotInstalled(try machine.disk.state.load(), machine.disk.state.applied))
        } catch {
            cluster.checker.fail(.healthy, "\(machine.name) cannot load a snapshot: \(error)")
        }
    }

    private func enqueue(_ work: @escaping (SimulatedStorage) -> Void) {
        busyUntil =
            max(busyUntil, cluster.now, machine.diskStalledUntil) + cluster.random.int(in: cluster.profile.diskLatency)
        queue.append(work)
        completeOldestWork(at: busyUntil)
    }

    /// A stall also holds the work that was already under way.
    private func completeOldestWork(at time: TrueTime) {
        process.schedule(at: time) { [unowned self] in
            guard !isStalled else { return completeOldestWork(at: machine.diskStalledUntil) }
            let work = queue.removeFirst()
            if !hasFailed { work(self) }
        }
    }
}
