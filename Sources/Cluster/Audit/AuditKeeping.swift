import EventLoop
import Raft
import Storage
import TrustStore

/// Brings entries from the log into the audit archive before they leave the log. Confined to the storage loop.
///
/// The archive failing is no reason to stop anything: entries then stay in the log, which grows, until it works again.
final class AuditKeeping {
    static let retryDelay: Duration = .seconds(5)

    private let archive: AuditArchive
    private let side: SideWork
    private let log: LogStore
    private let stateStore: StateStore
    private let retention: AuditRetention
    private let deliver: (StorageEvent) -> Void
    private let retryTimer: LoopTimer
    private var trouble: String?

    init(loop: EventLoop, stores: MemberStores, side: SideWork, retention: AuditRetention, deliver: @escaping (StorageEvent) -> Void) {
        self.side = side
        archive = stores.archive
        log = stores.log
        stateStore = stores.state
        self.retention = retention
        self.deliver = deliver
        retryTimer = LoopTimer(on: loop)
    }

    /// While `side` is free: copies and forgets a bounded number each.
    ///
    /// - Parameters:
    ///   - isSpaceShort: what is left of the disk is for what must be written; the archive can wait.
    ///   - again: called when more is left, and a while after a failure.
    func keepHouse(isSpaceShort: Bool, again: @escaping () -> Void) {
        let limit = log.basePosition.index
        if isSpaceShort {
            if limit > archive.archivedThrough { failed(.diskFull(file: archive.path), retry: again) }
            return
        }
        guard !retryTimer.isScheduled else { return }
        let end = { [unowned self] (isMoreLeft: Result<Bool, StorageError>) in
            do throws(StorageError) {
                if try isMoreLeft.get() { again() }
                recovered()
            } catch {
                failed(error, retry: again)
            }
        }
        let forget = { [archive, retention] () throws(StorageError) in try archive.forget(retention, now: WallClock.nowSeconds()) }
        do throws(StorageError) {
            switch try archive.beginTakeover(from: log, through: limit) {
            case .nothing(let isMoreLeft): end(.success(try forget() || isMoreLeft))
            case .records(let records):
                side.begin(
                    { [archive, stateStore] () throws(StorageError) in
                        try archive.add(records, outcomes: stateStore.outcomes)
                        return try forget() || archive.archivedThrough < limit
                    }, end: end)
            }
        } catch {
            end(.failure(error))
        }
    }

    /// While `side` is free: deletes from the log a bounded number of the entries that the archive has. True when more is left.
    func purgeLog() throws(StorageError) -> Bool { try log.purge(archived: archive.archivedThrough) }

    private func takeOver(through limit: LogIndex) throws(StorageError) -> Bool {
        try archive.takeOver(from: log, through: limit) { (range) throws(StorageError) in try stateStore.outcomes(in: range) }
    }

    /// A snapshot is about to take the log's place: what was applied from it must be in the archive before.
    func logWillBeReplaced() throws(StorageError) {
        side.finish()
        // Behind the applied state there may be entries that the cluster never committed.
        let applied = min(stateStore.applied.position.index, log.lastIndex)
        while try takeOver(through: applied) {}
    }

    func logWasReplaced() {
        archive.logWasReplaced()
        try? archive.align(with: log)
    }

    func failed(_ error: StorageError, retry: @escaping () -> Void) {
        if trouble == nil { deliver(.archiveTroubled(error.description)) }
        trouble = error.description
        retryTimer.schedule(after: Self.retryDelay, retry)
    }

    private func recovered() {
        guard trouble != nil else { return }
        trouble = nil
        deliver(.archiveRecovered)
    }

    func close() {
        retryTimer.cancel()
        try? archive.close()
    }
}

// MARK: - Reading

/// Where the next records are.
enum AuditSource: Sendable {
    case log(AuditRun)
    /// In the file, which whoever asks reads by himself, up to here; behind it in the log. A stretch that has just begun has none.
    case archive(through: LogIndex)
    case end
}

extension AuditKeeping {
    func source(
        after: LogIndex, through last: LogIndex, countMax: Int, bytesMax: Int
    ) throws(StorageError) -> AuditSource {
        guard after < last else { return .end }
        side.finish()
        // Right after a start; what goes wrong is said by the next turn of the housekeeping.
        if archive.archivedThrough == .zero { try? archive.align(with: log) }
        if after < archive.archivedThrough { return .archive(through: archive.archivedThrough) }
        let run = try log.auditRun(after: after, through: last, archiveEnd: archive.end, countMax: countMax, bytesMax: bytesMax)
        return run.map(AuditSource.log) ?? .end
    }

    func span() -> AuditSpan {
        side.finish()
        let gaps: AuditGaps = archive.gaps(with: log)
        return AuditSpan(gaps: gaps, archivedThrough: archive.archivedThrough, trouble: trouble, stored: ChainPoint(position: log.lastPosition, chain: log.lastChain))
    }
}
