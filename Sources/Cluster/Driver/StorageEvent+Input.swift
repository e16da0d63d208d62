import Logging
import Raft
import Storage

extension StorageEvent {
    /// The input for the core, or nil for an event that is only logged.
    var input: Input? {
        switch self {
        case .persisted(let operation): .storage(.persisted(upTo: operation))
        case .loaded(let entries): .storage(.loaded(entries))
        case .stateDurable(let index): .storage(.stateDurable(through: index))
        case .logTooLarge(let index): .storage(.logTooLarge(through: index))
        case .snapshotReady(let id, let descriptor): .storage(.snapshotReady(id: id, descriptor))
        case .snapshotUnavailable(let id): .storage(.snapshotUnavailable(id: id))
        case .chunkRead(let chunk): .storage(.chunkRead(chunk))
        case .snapshotStaged(let id, let byteCount): .storage(.snapshotStaged(id, byteCount: byteCount))
        case .snapshotVerified(let id, let isSound): .storage(.snapshotVerified(id, isSound: isSound))
        case .installed(let snapshot): .snapshotInstalled(snapshot.state, AppliedPosition(snapshot.point))
        case .audit(let event): .audit(event)
        case .damaged(let reason): .stateDamaged(reason)
        case .troubled(let reason): .diskFull(reason)
        case .recovered: .diskRecovered
        case .failed(let reason): .diskFailed(reason)
        case .snapshotTrouble, .archiveTroubled, .archiveDamaged, .archiveRecovered: nil
        }
    }

    /// Logs an event that has no `input`.
    func log(to logger: Logger) {
        switch self {
        case .snapshotTrouble(let reason):
            logger.warning("a snapshot or a background integrity check failed", metadata: ["reason": "\(reason)"])
        case .archiveTroubled(let reason):
            logger.error(
                "cannot write the audit archive; the Raft log will grow until this is fixed",
                metadata: ["reason": "\(reason)"])
        case .archiveDamaged(let reason):
            logger.critical(
                "the audit archive is damaged or was modified; keep a copy of it, and export the audit log from another member",
                metadata: ["reason": "\(reason)"])
        case .archiveRecovered: logger.notice("the audit archive is writable again")
        default: break
        }
    }
}
