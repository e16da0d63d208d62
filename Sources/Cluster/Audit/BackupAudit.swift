import Logging
package import TrustStore

/// Records the download of a backup in the audit log.
///
/// A backup matters most when the cluster cannot commit anything. If the entry cannot be committed, the download continues and
/// the member logs a warning instead.
package enum BackupAudit {
    /// Fixed, so that a caller cannot suppress the entry with a short timeout of their own.
    static let timeout: Duration = .seconds(3)

    /// Call this before the first byte is sent.
    package static func record(
        _ backup: BackupStream, sealing: BackupSealing, on member: Member, by actor: TrustStore.Actor
    ) async {
        let change = RecordBackup(
            memberName: member.name, backupIndex: Int64(clamping: backup.index), keyProtection: protection(sealing))
        guard let reason = await commit(change, on: member, by: actor) else { return }
        member.logger.warning(
            "a backup download could not be recorded in the audit log",
            metadata: [
                "caller": "\(actor.id)", "address": "\(actor.address ?? "local")", "index": "\(backup.index)",
                "key_protection": "\(change.keyProtection.rawValue)", "reason": "\(reason)",
            ])
    }

    /// - Returns: why the entry was not committed, or nil if it was.
    private static func commit(_ change: RecordBackup, on member: Member, by actor: TrustStore.Actor) async -> String? {
        do throws(ProposeError) {
            try await member.propose(change, by: actor, timeout: timeout)
            return nil
        } catch {
            return "\(error)"
        }
    }

    package static func protection(_ sealing: BackupSealing) -> RecordBackup.KeyProtection {
        switch sealing {
        case .keystore: .keystore
        case .passphrase: .passphrase
        case .inClear: .plaintext
        }
    }
}
