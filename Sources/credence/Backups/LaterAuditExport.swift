import Cluster
import Commands

/// The audit exports from which a restore or a recovery takes later entries.
enum LaterAuditExport {
    /// - Parameter paths: Oldest first.
    static func read(_ paths: [String], into entries: inout LaterEntries) throws(StartError) {
        for path in paths {
            var check = AuditCheck()
            do throws(AuditFault) {
                try AuditExportFile.check(path, into: &check) { (text) throws(AuditFault) in
                    try entries.take(text)
                }
            } catch {
                throw .cannotReplay(
                    "cannot use the audit export \(path): \(AuditCommand.Verify.failure(error).message)")
            }
            // `entries` ignores what it already has. Different hashes mean that the export does not end at its last
            // entry.
            guard check.chain == entries.chain else {
                throw .cannotReplay(
                    "cannot use the audit export \(path): it ends at entry \(check.index) and does not continue entry "
                        + "\(entries.lastIndex); use a newer export of the same cluster, or omit it")
            }
        }
    }

    /// Reads the chosen part of each export. Damage after that part does not matter.
    static func read(_ parts: [RestoreRoute.Part], into entries: inout LaterEntries) throws(StartError) {
        for part in parts {
            var check = AuditCheck()
            var reason: String = "it has changed since it was chosen"
            do throws(AuditFault) {
                try AuditExportFile.check(part.span.path, into: &check) { (text) throws(AuditFault) in
                    if text.index <= part.through { try entries.take(text) }
                }
            } catch {
                reason = AuditCommand.Verify.failure(error).message
            }
            guard entries.lastIndex == part.through else {
                throw .cannotReplay("cannot use the audit export \(part.span.path): \(reason)")
            }
        }
    }
}

extension LaterEntries {
    fileprivate mutating func take(_ text: AuditItemText) throws(AuditFault) {
        try take(
            index: UInt64(clamping: text.index), term: UInt64(clamping: text.term), kind: UInt64(clamping: text.kind),
            bytes: text.bytes, chain: text.chain)
    }
}
