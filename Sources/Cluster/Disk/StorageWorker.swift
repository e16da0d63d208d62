import EventLoop
import Raft
import Storage
import TrustStore

/// What the storage thread tells the cluster loop.
enum StorageEvent: Sendable {
    /// Every operation up to this one is on disk.
    case persisted(UInt64)
    case loaded(LoadedEntries)
    /// The applied state is on disk by itself through here.
    case stateDurable(LogIndex)
    /// The entries through here exceed the log's limit in bytes.
    case logTooLarge(LogIndex)
    /// A snapshot has taken the place of log and state; comes before the `persisted` of its operation.
    case installed(VerifiedSnapshot)
    // Answers to `SnapshotWork`.
    case snapshotReady(id: UInt64, SnapshotDescriptor)
    case snapshotUnavailable(id: UInt64)
    case chunkRead(LoadedChunk)
    case snapshotStaged(SnapshotID, byteCount: UInt64)
    case snapshotVerified(SnapshotID, isSound: Bool)
    /// A snapshot could not be made, read or kept, or the state not looked through; for the log.
    case snapshotTrouble(String)
    /// A scrub found the applied state damaged.
    case damaged(String)
    /// The audit archive cannot be written; the log is not cut meanwhile.
    case archiveTroubled(String)
    case archiveRecovered
    /// A scrub found the archive damaged.
    case archiveDamaged(String)
    case audit(AuditEvent)
    /// Nothing can be written for now; what waits is tried again until it can.
    case troubled(String)
    case recovered
    /// Nothing will ever be written again by this process (docs/consensus.md §10).
    case failed(String)
}

/// Where an installation finds and puts its files.
struct InstallationPaths: Sendable {
    let directory: String
    let statePath: String
}

/// Owns both databases. Confined to the storage loop.
///
/// Everything that waits when the disk becomes free goes into one transaction and one fsync. The
/// state file may lag behind the log, because what it lacks is applied again from the log at the
/// next start; so its writes are gathered, and done beside the log's (`SideWork`).
final class StorageWorker {
    static let retryDelay: Duration = .seconds(1)
    /// Between two looks whether there is space for the reserve, when nothing else waits for it.
    static let reserveDelay: Duration = .seconds(30)
    /// In addition to the reserve, a sixteenth of its size is allocated in the log's WAL.
    static let reserveBytesPerHeadroomByte: UInt64 = 16
    static let stateDelay: Duration = .milliseconds(100)
    /// After a write of `busyChangesMin` rows or more. Each also writes the newest bundles again.
    static let busyStateDelay: Duration = .milliseconds(500)
    static let busyChangesMin = 256
    /// Half as many are written as soon as the file is free.
    static let stateChangesMax = 8_192
    static let housekeepingDelay: Duration = .milliseconds(50)

    private let loop: EventLoop
    let side: SideWork
    /// The oldest first, and each once.
    var maintenanceTasks: [MaintenanceTask] = []
    let log: LogStore
    let stateStore: StateStore
    private let files: InstallationPaths
    let entriesPerSync: Int
    /// See `MemberOptions.logKeptBytes`.
    var logKeptBytes: Int?
    let reserve: DiskReserve
    let audit: AuditKeeping
    let backfill: AuditBackfillQueue
    private let takeVerified: (SnapshotDescriptor) -> VerifiedSnapshot?
    let deliver: (StorageEvent) -> Void

    private var operations: [StorageOperation] = []
    private var isDrainScheduled = false
    var unlogged: UnloggedUpdates<(changes: PackedChanges, point: AppliedPoint)> = UnloggedUpdates()
    var changes = PackedChanges()
    var lastSavedCount = 0
    var changesThrough: AppliedPoint?
    /// The end of the changes that contain this member's own join. They are saved without delay.
    var joinedAt: LogIndex?
    /// What the state's file holds, known also while that is lent.
    var storedThrough: LogIndex
    var syncedThrough: LogIndex
    /// Taken for an installation that has not ended yet: no space for it passes, and then it is tried again.
    private var installing: VerifiedSnapshot?
    let housekeepingTimer: LoopTimer
    let stateTimer: LoopTimer
    let retryTimer: LoopTimer
    /// The log did not fit on the disk; appends wait for the next try.
    private var isLogWaiting = false
    private var isTroubleReported = false
    private(set) var isDead = false
    private(set) var isClosed = false
    var syncs: DurationCounts?

    init(
        loop: EventLoop, stores: MemberStores, files: InstallationPaths, entriesPerSync: Int, reserve: DiskReserve,
        retention: AuditRetention, takeVerified: @escaping (SnapshotDescriptor) -> VerifiedSnapshot?, deliver: @escaping (StorageEvent) -> Void
    ) {
        self.files = files
        self.entriesPerSync = entriesPerSync
        self.reserve = reserve
        self.takeVerified = takeVerified
        syncedThrough = stores.log.basePosition.index
        housekeepingTimer = LoopTimer(on: loop)
        self.loop = loop
        log = stores.log
        stateStore = stores.state
        self.deliver = deliver
        stateTimer = LoopTimer(on: loop)
        retryTimer = LoopTimer(on: loop)
        storedThrough = stores.state.applied.position.index
        side = SideWork(loop: loop)
        audit = AuditKeeping(loop: loop, stores: stores, side: side, retention: retention, deliver: deliver)
        backfill = AuditBackfillQueue(stores: stores, side: side, retention: retention) { deliver(.audit($0)) }
        side.onFree = { [weak self] in self?.runMaintenanceTasks() }
        keepReserve()
        if let trouble = stores.archiveTrouble {
            audit.failed(trouble) { [unowned self] in scheduleHousekeeping() }
        }
        // What an earlier run left to be archived.
        scheduleHousekeeping()
    }

    func append(_ operation: StorageOperation, drainLater: () -> Void) {
        operations.append(operation)
        guard !isDrainScheduled else { return }
        isDrainScheduled = true
        drainLater()
    }

    /// Writes all that waits, in order, as one transaction. On a full disk the reserve is for what must be written
    /// nevertheless, and for what was asked for before that.
    func drain() {
        isDrainScheduled = false
        guard !isDead else { return }
        defer { recordLoggedChanges() }
        do throws(StorageError) {
            if !isLogWaiting {
                do throws(StorageError) {
                    return try write(operations.count)
                } catch {
                    guard case .diskFull = error else { throw error }
                    reportFullDisk(error)
                    isLogWaiting = true
                }
            }
            try withReserve { () throws(StorageError) in try write(essentialCount) }
        } catch {
            failed(error, isLogWaiting: true)
        }
    }

    /// How many of the waiting operations end with one that a full disk must not hold up.
    private var essentialCount: Int {
        let isSpendable = operations.contains { $0.needed != nil } && reserve.hasSpare
        return (operations.lastIndex { $0.isEssential || (isSpendable && $0.needed != nil) } ?? -1) + 1
    }

    func withReserve<Value>(_ work: () throws(StorageError) -> Value) throws(StorageError) -> Value {
        while true {
            do throws(StorageError) {
                return try work()
            } catch {
                guard case .diskFull = error else { throw error }
                // Or that would take what is given away. It may have given some away itself.
                if side.finish() { continue }
                guard reserve.release() else { throw error }
                // What was given away is for this, and not for the changes behind it.
                isLogWaiting = true
                reportFullDisk(error)
            }
        }
    }

    private func write(_ count: Int) throws(StorageError) {
        guard count > 0 else { return }
        var left = count
        while left > 0 {
            let first = operations[..<left].firstIndex { $0.install != nil } ?? left
            if first == operations.startIndex {
                try install(operations[first])
                operations.removeFirst()
                left -= 1
                continue
            }
            let batch = Array(operations[..<first])
            let start = MonotonicInstant.now()
            try log.perform(batch)
            syncs?.addAlone(.now() - start)
            operations.removeFirst(first)
            left -= first
            deliver(.persisted(batch[first - 1].id))
            // What was cut off is to be archived and deleted.
            if batch.contains(where: { $0.base != nil }) { scheduleHousekeeping() }
        }
        checkpoint()
    }

    /// File, log, file: after a crash between any two the next start sees from the log's base which came last
    /// (docs/consensus.md §8). What was gathered for the old state is void.
    private func install(_ operation: StorageOperation) throws(StorageError) {
        guard let descriptor = operation.install, let snapshot = installing ?? takeVerified(descriptor),
            snapshot.descriptor == descriptor
        else {
            throw .outOfOrder(expected: log.lastIndex.next, found: operation.install?.position.index ?? .zero)
        }
        installing = snapshot
        // The log is about to go. No space for what must be kept of it passes, like any other.
        try audit.logWillBeReplaced()
        try SnapshotFiles.beginInstallation(directory: files.directory, statePath: files.statePath)
        try log.perform([operation], installing: snapshot.point)
        changes = PackedChanges()
        changesThrough = nil
        try stateStore.replace(by: SnapshotFiles.nextPath(files.statePath))
        installing = nil
        storedThrough = stateStore.applied.position.index
        audit.logWasReplaced()
        backfill.reportGaps()
        syncedThrough = snapshot.point.position.index
        deliver(.installed(snapshot))
        deliver(.persisted(operation.id))
    }

    /// After the acknowledgement, never before it. All is durable already, so no space for a
    /// checkpoint is no trouble for the log yet: it is tried again after the next write.
    private func checkpoint() {
        do throws(StorageError) {
            try log.checkpointIfDue()
        } catch {
            if case .diskFull = error { return }
            failed(error, isLogWaiting: false)
        }
    }

    func load(_ request: LoadRequest) {
        guard !isDead else { return }
        do throws(StorageError) {
            let entries = try log.entries(from: request.first, through: request.last, bytesMax: request.bytesMax)
            deliver(.loaded(LoadedEntries(id: request.id, entries: entries)))
        } catch {
            deliver(.loaded(LoadedEntries(id: request.id, entries: [])))
            failed(error, isLogWaiting: false)
        }
    }

    /// A full disk passes, and so does another program's use of a file: the failed transaction left nothing, so the same one
    /// is tried again. Any other failure is final, because after a failed fsync the kernel may have dropped what it held.
    func failed(_ error: StorageError, isLogWaiting waits: Bool) {
        guard error.passes else {
            isDead = true
            return deliver(.failed(error.description))
        }
        isLogWaiting = isLogWaiting || waits
        reportFullDisk(error)
    }

    private func reportFullDisk(_ error: StorageError) {
        // Said once, at its beginning; its end is said too.
        if !isTroubleReported { deliver(.troubled(error.description)) }
        isTroubleReported = true
        retryTimer.schedule(after: Self.retryDelay) { [unowned self] in retry() }
    }

    /// Holds the log while the reserve is owed, or while what is left is no more than the reserve would be.
    private func keepReserve() {
        let isKept = reserve.refill()
        if isKept { log.keepHeadroom(reserve.heldBytes / Self.reserveBytesPerHeadroomByte) }
        isLogWaiting = !isKept && (reserve.isReleased || reserve.isShort)
        if isLogWaiting { return reportFullDisk(.diskFull(file: reserve.path)) }
        if !isKept { retryTimer.schedule(after: Self.reserveDelay) { [unowned self] in retry() } }
    }

    private func retry() {
        isLogWaiting = false
        keepReserve()
        let isWaitingForReserveOnly = retryTimer.isScheduled && !isLogWaiting
        if isWaitingForReserveOnly { retryTimer.cancel() }
        drain()
        saveState()
        scheduleHousekeeping()
        guard !retryTimer.isScheduled, !isDead else { return }
        if isTroubleReported {
            isTroubleReported = false
            deliver(.recovered)
        }
        if isWaitingForReserveOnly { retryTimer.schedule(after: Self.reserveDelay) { [unowned self] in retry() } }
    }

    func close() {
        drain()
        saveState()
        isDead = true
        isClosed = true
        stateTimer.cancel()
        retryTimer.cancel()
        housekeepingTimer.cancel()
        try? log.close()
        try? stateStore.close()
        audit.close()
    }
}
