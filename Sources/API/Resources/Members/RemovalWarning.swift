import Cluster
import TrustStore

/// Warns that the removal of a member may lose audit log entries that no other member has.
enum RemovalWarning {
    /// Nil if no audit log entries would be lost. The text is valid both before and after the removal.
    static func text(for record: MemberRecord, on member: Member) async -> String? {
        guard let loss: AuditLoss = await member.auditLoss(byRemoving: record.id) else { return nil }
        let finding: String =
            loss.isCertain
            ? "Only \(record.name) has the audit log entries \(loss.entries)."
            : "\(record.name) may have the last copy of the audit log entries \(loss.entries)."
        return finding + " To keep them, run 'credence audit export FILE' on \(record.name)."
            + " Once it is removed or stopped, run `credence audit export FILE --from-directory DATA_DIRECTORY` instead."
    }
}
