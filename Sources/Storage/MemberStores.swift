package import Raft
package import TrustStore

/// Both databases of a member, opened together: each says what the other may have lost or not finished.
package struct MemberStores {
    package let log: LogStore
    package let state: StateStore
    package let archive: AuditArchive
    /// Why the archive could not be opened, if so: the member goes on, and its log is not cut meanwhile.
    package let archiveTrouble: StorageError?
}

extension MemberStores {
    /// Finishes or undoes an installation that a crash interrupted, then loads the state while the log is checked, then
    /// opens the log with the state's help (`LogStore.open`).
    ///
    /// - Parameter isSpaceShort: the archive is opened later, and the log gets no journal that it lacks; both take space.
    package static func open(
        logPath: String, statePath: String, archivePath: String, identity: StoreIdentity, isSpaceShort: Bool = false
    ) throws(StorageError) -> (stores: MemberStores, state: TrustState) {
        let base = try LogStore.basePosition(path: logPath, identity: identity)
        try SnapshotFiles.finishInstallation(statePath: statePath, logBase: base)
        var checked: LogScan?
        // What goes wrong there, opening meets again.
        let check = SideThread { checked = try? LogStore.check(path: logPath) }
        let loading = Result { () throws(StorageError) in try StateStore.load(path: statePath, clusterID: identity.clusterID) }
        check.join()
        let (state, loaded) = try loading.get()
        let log = try LogStore.open(
            path: logPath, identity: identity, applied: state.applied, isSpaceShort: isSpaceShort, checked: checked)
        let archive = AuditArchive(path: archivePath, identity: identity)
        let trouble = isSpaceShort ? .diskFull(file: archivePath) : try trouble(opening: archive)
        return (MemberStores(log: log, state: state, archive: archive, archiveTrouble: trouble), loaded)
    }

    /// The hash of the audit log at an entry. Nil if neither the log nor the archive has that entry.
    package func chain(at index: LogIndex) throws(StorageError) -> [UInt8]? {
        if let point = try log.point(at: index) { return point.chain }
        return try archive.point(at: index)?.chain
    }

    /// A file of another member or a newer version is a mistake that a start must not go over.
    private static func trouble(opening archive: AuditArchive) throws(StorageError) -> StorageError? {
        do throws(StorageError) {
            try archive.open()
            return nil
        } catch {
            switch error {
            case .diskFull, .diskFullAtSync, .ioError, .archiveDamaged: return error
            default: throw error
            }
        }
    }
}

extension LogStore {
    /// The walk through a log that is whole. Mends nothing: the state may turn out to be one that this program must leave alone.
    fileprivate static func check(path: String) throws(StorageError) -> LogScan {
        let file = try SQLiteFile.open(path: path, durability: .full, retainsWAL: true)
        let scan = try file.read { db in
            var scan = LogScan(file: path, after: try LogSchema.base(db, file: path).tail)
            try scan.walk(db)
            return scan
        }
        try file.close()
        return scan
    }

    /// What the log begins after, without reading the rest of it.
    static func basePosition(path: String, identity: StoreIdentity) throws(StorageError) -> LogPosition {
        let file = try SQLiteFile.open(path: path, durability: .full, retainsWAL: true)
        let base = try file.read { db in
            try FileHeader.check(FileHeader.read(db, file: path), identity, file: path)
            return try LogSchema.base(db, file: path).tail.position
        }
        try file.close()
        return base
    }
}
