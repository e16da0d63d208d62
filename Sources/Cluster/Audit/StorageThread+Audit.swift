import Raft
import Storage
import TrustStore

struct AuditSpan: Sendable {
    let gaps: AuditGaps
    let archivedThrough: LogIndex
    let trouble: String?
    /// The end of the log on disk.
    let stored: ChainPoint
}

extension StorageThread {
    /// Nil when this member stops.
    func auditSource(
        after: LogIndex, through last: LogIndex, countMax: Int, bytesMax: Int
    ) async -> Result<AuditSource, StorageError>? {
        await ask { worker in
            worker.writeBacklog(through: last)
            do throws(StorageError) {
                return .success(try worker.audit.source(after: after, through: last, countMax: countMax, bytesMax: bytesMax))
            } catch {
                return .failure(error)
            }
        }
    }

    func auditSpan(through applied: LogIndex) async -> AuditSpan? {
        await ask { worker in
            worker.writeBacklog(through: applied)
            return worker.audit.span()
        }
    }
}

extension StorageWorker {
    /// A verifier applies entries before it writes them. On a full disk, they stay unwritten.
    fileprivate func writeBacklog(through applied: LogIndex) {
        if applied > log.lastIndex { drain() }
    }
}
