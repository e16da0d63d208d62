import Raft
import Storage
import TrustStore

struct AuditSpan: Sendable {
    let gaps: AuditGaps
    let archivedThrough: LogIndex
    let trouble: String?
}

extension StorageThread {
    /// Nil when this member stops.
    func auditSource(
        after: LogIndex, through last: LogIndex, countMax: Int, bytesMax: Int
    ) async -> Result<AuditSource, StorageError>? {
        await ask { worker in
            // A verifier applies entries before it writes them.
            if last > worker.log.lastIndex { worker.drain() }
            do throws(StorageError) {
                return .success(try worker.audit.source(after: after, through: last, countMax: countMax, bytesMax: bytesMax))
            } catch {
                return .failure(error)
            }
        }
    }

    func auditSpan() async -> AuditSpan? {
        await ask { $0.audit.span() }
    }
}
