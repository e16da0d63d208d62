import EventLoop
import Raft
import Storage

/// Files of a member that does not run, or copies of them, whose record is to be checked.
package enum AuditFiles {
    package struct Report: Sendable, Equatable {
        /// Entries that follow each other: from the one behind `after` through `end`.
        package struct Stretch: Sendable, Equatable {
            package let after: UInt64
            package let end: UInt64
        }

        package let stretches: [Stretch]
        package let entryCount: UInt64
        package let chain: [UInt8]
        package let setAsideCount: UInt64
        /// Where the applied state stands, when one is among the files.
        package let stateIndex: UInt64?
        package let stateChain: [UInt8]?
    }

    package typealias EntryHandler = (_ index: UInt64, _ term: UInt64, _ kind: UInt8, _ bytes: [UInt8], _ previousChain: [UInt8], _ chain: [UInt8]) -> Void

    /// Opens and closes the databases of a stopped member. After a power failure, its last entries may be only in the journal.
    package static func settle(directory path: String) throws(StartError) {
        let directory = try DataDirectory(existing: path)
        defer { directory.release() }
        _ = try settle(directory)
    }

    /// - Parameter inspect: called while the databases are open.
    static func settle(_ directory: DataDirectory, inspect: (MemberStores) -> Void = { _ in }) throws(StartError) -> MemberFile {
        guard let file = try directory.readMemberFile(), let clusterID = file.clusterID else { throw .noMember(path: directory.path) }
        do throws(StorageError) {
            let (stores, _) = try MemberStores.open(
                logPath: directory.logPath, statePath: directory.statePath, archivePath: directory.archivePath,
                identity: StoreIdentity(clusterID: clusterID, memberID: file.memberID))
            inspect(stores)
            try stores.log.close()
            try stores.state.close()
            try stores.archive.close()
        } catch {
            throw .storage(error)
        }
        return file
    }

    private static let names = ["audit.db", "log.db", "state.db"]

    /// - Parameters:
    ///   - path: a backup.
    ///   - scratch: a path for a copy of the state inside, which is removed again.
    package static func check(backup path: String, scratch: String) throws(AuditFault) -> Report {
        defer { Backup.removeScratch(scratch) }
        do throws(BackupError) { _ = try BackupFile.extractState(path, to: scratch) } catch { throw .unreadable(error.description) }
        return try check(scratch)
    }

    /// - Parameter path: a data directory, or one file of it, or a snapshot.
    /// - Parameter firstNeeded: the archive's entries before this index may be left out.
    package static func check(_ path: String, from firstNeeded: UInt64 = 0, each: EntryHandler? = nil) throws(AuditFault) -> Report {
        let found = names.map { "\(path)/\($0)" }.filter { PrivateFile.exists($0) }
        do throws(AuditFileError) {
            return Report(try AuditFileCheck.check(found.isEmpty ? [path] : found, from: LogIndex(firstNeeded)) { each?($0.index.rawValue, $0.term.rawValue, $0.kind.rawValue, $0.payload, $1, $2) })
        } catch {
            switch error {
            case .fault(let file, let fault): throw .entry(index: fault.index, what: "\(fault.what) (\(file))")
            case .unknown(let file): throw .unreadable("\(file) is not a Credence database file")
            case .storage(.inUse(let file)):
                throw .unreadable("\(file) is in use by a running member; run `credence audit verify` against that member, or stop it first")
            case .storage(.corrupt(let file, _, let what)): throw .unreadable("\(file) is damaged: \(what)")
            case .storage(let error): throw .unreadable(error.description)
            }
        }
    }
}

extension AuditFiles.Report {
    fileprivate init(_ report: AuditFileReport) {
        self.init(
            stretches: report.stretches.map { Stretch(after: $0.after, end: $0.end) }, entryCount: report.entryCount,
            chain: report.chain, setAsideCount: report.setAsideCount, stateIndex: report.state?.index, stateChain: report.state?.chain)
    }
}
