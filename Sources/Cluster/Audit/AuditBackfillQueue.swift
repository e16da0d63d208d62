import EventLoop
import Raft
import Storage
import TrustStore

/// Performs the disk work of the core's `AuditBackfill`, as a maintenance task. Confined to the storage loop.
final class AuditBackfillQueue {
    static let freeBytesMin: UInt64 = 256 << 20

    private let stores: MemberStores
    /// Runs one job at a time on another thread. That job has exclusive use of the state file and the audit archive.
    private let side: SideWork
    private let retention: AuditRetention
    private let deliver: (AuditEvent) -> Void
    /// The core limits this to one page that is stored, and a few that are read.
    private var pending: [AuditWork] = []
    private var lastReport: AuditEvent?

    init(stores: MemberStores, side: SideWork, retention: AuditRetention, deliver: @escaping (AuditEvent) -> Void) {
        self.stores = stores
        self.side = side
        self.retention = retention
        self.deliver = deliver
    }

    var isEmpty: Bool { pending.isEmpty }

    func add(_ work: AuditWork) { pending.append(work) }

    /// Starts the oldest pending work. `side` must be free.
    func beginNext() {
        guard !pending.isEmpty else { return }
        switch pending.removeFirst() {
        case .read(let range, let peer): read(range, for: peer)
        case .store(let page): store(page)
        }
    }

    /// Reports the gaps if they have changed. `side` must be free.
    func reportGaps() {
        let gaps: AuditGaps = stores.archive.gaps(with: stores.log)
        // The entries that this member's retention would delete are missing, but are not wanted.
        let expired = AuditGaps(through: stores.archive.expiredThrough)
        let report: AuditEvent = .gapsChanged(gaps, wanted: gaps.subtracting(expired))
        guard report != lastReport else { return }
        lastReport = report
        deliver(report)
    }

    /// The driver calls this when it starts, because it has missed the earlier events.
    func repeatLastReport() {
        if let lastReport { deliver(lastReport) }
    }

    /// Old entries must not fill the disk, so the archive takes at most half of the space that it could use.
    static func hasRoom(freeBytes: UInt64, archiveBytes: UInt64) -> Bool {
        freeBytes >= max(archiveBytes, freeBytesMin)
    }

    private func read(_ range: ClosedRange<LogIndex>, for peer: MemberID) {
        // A later entry may not be committed.
        guard range.upperBound <= stores.state.applied.position.index else { return deliver(.read(nil, for: peer)) }
        let reader = AuditPageReader(
            endOf: range, countMax: AuditMessage.pageEntriesMax, bytesMax: AuditMessage.pageBytesMax)
        let isArchived: Bool = range.upperBound <= stores.archive.archivedThrough
        // The log belongs to this loop, so it is read here. The side thread reads the archive or the state.
        var fromLog: AuditRun?
        if !isArchived { fromLog = try? reader.read(from: stores.log, archiveEnd: stores.archive.end) }
        side.begin { [stores, fromLog] () throws(StorageError) -> AuditRun? in
            guard let fromLog else { return try reader.read(from: stores.archive) }
            return try AuditPageReader.addingOutcomes(to: fromLog, from: stores.state)
        } end: { [deliver] result in
            deliver(.read(try? result.get(), for: peer))
        }
    }

    private func store(_ page: AuditRun) {
        let archive: AuditArchive = stores.archive
        let freeBytes: UInt64 = (try? FileSystemSpace(of: archive.path).available) ?? 0
        let archiveBytes: UInt64 = (try? FileFacts(of: archive.path).byteCount) ?? 0
        guard Self.hasRoom(freeBytes: freeBytes, archiveBytes: archiveBytes) else {
            return deliver(.notStored(reason: "the disk has too little free space; enlarge it, or set --audit-keep"))
        }
        side.begin { [retention] () throws(StorageError) in
            try archive.fill(with: page, retention: retention, now: WallClock.nowSeconds())
        } end: { [unowned self] result in
            reportGaps()
            switch result {
            case .success(.stored): deliver(.stored)
            case .success(.mismatch):
                deliver(
                    .notStored(
                        reason:
                            "the entries do not match the hash chain; run 'credence audit verify' on both members")
                )
            case .failure(let error): deliver(.notStored(reason: error.description))
            }
        }
    }
}
