import Cluster
import Commands

/// The audit export from which `snapshot restore` repeats the revocations that were made after the backup.
enum LaterAuditExport {
    static func read(_ path: String, after backup: Backup) throws(CommandFailure) -> LaterEntries {
        var entries = LaterEntries(after: backup)
        var check = AuditCheck()
        do throws(AuditFault) {
            try AuditExportFile.check(path, into: &check) { (text) throws(AuditFault) in
                try entries.take(
                    index: UInt64(clamping: text.index), term: UInt64(clamping: text.term),
                    kind: UInt64(clamping: text.kind), bytes: text.bytes, chain: text.chain)
            }
        } catch {
            throw .refused("cannot use the audit export \(path): \(AuditCommand.Verify.failure(error).message)")
        }
        guard entries.lastIndex > backup.index || check.chain == backup.chain else {
            throw .refused(
                "cannot use the audit export \(path): it ends at entry \(check.index) and does not continue the backup, "
                    + "which ends at entry \(backup.index); use a newer export of the same cluster")
        }
        return entries
    }

    static func report(_ repeated: RepeatedRevocations) -> [String] {
        var lines: [String] = ["Applied again from the audit export: \(list(repeated.counts))."]
        if !repeated.lostCounts.isEmpty {
            lines.append(
                "NOT applied again, because they are not revocations or removals: \(list(repeated.lostCounts)). "
                    + "Repeat any edit that took permissions away.")
        }
        return lines + repeated.failures.map { "WARNING: could not apply \(Table.printable($0))" }
    }

    private static func list(_ counts: [String: Int]) -> String {
        guard !counts.isEmpty else { return "nothing" }
        return counts.sorted { $0.key < $1.key }.map { "\($0.value) \($0.key)" }.joined(separator: ", ")
    }
}
