import ArgumentParser
import Cluster
import Commands
import Crypto
import JOSE

extension AuditCommand {
    struct Verify: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Verify the hash chain of the audit log and report the first entry that does not match.",
            discussion: """
                By default, this verifies the audit log of the member that you connect to. With --file, it \
                verifies an audit export, a backup, the data directory of a stopped member, or a copy of log.db, \
                audit.db or state.db.
                """)
        @Option(help: "File or data directory to verify instead of a running member.", completion: .file()) var file: String?
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            guard let file else { return show(try await Self.checkRemote(try connection.remote().withoutFailover)) }
            guard !connection.namesDestination else { throw .usage("--file is not compared with a member; omit --remote, --address and --data") }
            do throws(AuditFault) {
                var check = AuditCheck()
                try Self.check(file, into: &check)
                show(check)
            } catch {
                throw Self.failure(error)
            }
        }

        static func failure(_ fault: AuditFault) -> CommandFailure {
            switch fault {
            case .entry(let index, let what): .refused("the audit log failed verification at entry \(index): \(what)")
            case .unreadable(let reason): .refused(reason)
            }
        }

        static func check(_ path: String, into check: inout AuditCheck) throws(AuditFault) {
            if try AuditExportFile.isOne(path) {
                try AuditExportFile.check(path, into: &check)
            } else if Backup.isOne(path) {
                let report: Result<AuditFiles.Report, AuditFault>
                do throws(CommandFailure) {
                    report = try Scratch.with { scratch throws(AuditFault) in try AuditFiles.check(backup: path, scratch: scratch) }
                } catch {
                    throw .unreadable(error.message)
                }
                check = AuditCheck(try report.get())
            } else {
                check = AuditCheck(try AuditFiles.check(path))
            }
        }

        /// Every page up to where the member says that its record ends.
        static func checkRemote(
            _ remote: Remote, from first: Int64 = 1, each: (AuditItemText) throws(CommandFailure) -> Void = { _ in }
        ) async throws(CommandFailure) -> AuditCheck {
            var pages = AuditPages(remote: remote, query: "&raw=1&limit=1000")
            let head = try await pages.head()
            pages.after = max(0, min(first, head.index) - 1)
            var check = AuditCheck()
            while check.index < head.index {
                guard let page = try await pages.next() else { break }
                guard let texts = AuditItemText.list(page) else { throw AuditPages.strange }
                for text in texts where text.index <= head.index {
                    do throws(AuditFault) { try text.take(into: &check) } catch { throw failure(error) }
                    try each(text)
                }
            }
            let endsWithSnapshot: Bool = head.missing.last == head.index
            if endsWithSnapshot {
                do throws(AuditFault) { try check.begin(at: head.index, chain: head.chain) } catch { throw failure(error) }
            }
            guard check.index == head.index else {
                throw failure(.entry(index: UInt64(check.index + 1), what: "the entry is missing, although the member reports entries up to \(head.index)"))
            }
            guard check.chain == head.chain else {
                throw failure(.entry(index: UInt64(head.index), what: "its hash differs from the hash of the entry that the member applied"))
            }
            check.mac = head.mac
            return check
        }

        private func show(_ check: AuditCheck) {
            if let text = connection.format.text(of: check.json) { return Terminal.out(text) }
            for line in check.lines { Terminal.out(line) }
        }
    }
}
