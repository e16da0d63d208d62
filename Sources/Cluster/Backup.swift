package import Crypto
import EventLoop
import Storage
package import JOSE
import Raft
import TrustStore

/// A backup file, looked at without a member.
package struct Backup: Sendable {
    /// Without the data key.
    package let description: JSON
    package let clusterID: String
    package let clusterName: String
    package let memberName: String
    package let index: UInt64
    package let term: UInt64
    /// The hash of the audit log at `index`.
    package let chain: [UInt8]
    /// Unix seconds.
    package let madeAt: Int64
    package let isCurrent: Bool
    /// Whoever reads the file has every key of the cluster.
    package let holdsKeyInClear: Bool
    /// Whether the passphrase also shows that the file is unchanged.
    package let isAuthenticated: Bool
    package let byteCount: UInt64
    private let rows: JSONObject

    private init(_ manifest: BackupManifest) {
        description = manifest.publicJSON
        clusterID = manifest.clusterID
        clusterName = manifest.clusterName
        memberName = manifest.memberName
        index = manifest.position.index.rawValue
        term = manifest.position.term.rawValue
        chain = manifest.chain
        madeAt = manifest.madeAt
        isCurrent = manifest.isCurrent
        if case .inClear = manifest.key { holdsKeyInClear = true } else { holdsKeyInClear = false }
        isAuthenticated = manifest.mac != nil
        byteCount = BackupFile.byteCount(manifest)
        rows = manifest.rows
    }

    /// Reads all of it: the checksums speak for every byte.
    package static func check(_ path: String) throws(BackupFault) -> Backup {
        do throws(BackupError) { return Backup(try BackupFile.check(path)) } catch { throw BackupFault(description: error.description) }
    }

    /// Reads only the description at the start of the file.
    package static func describe(_ path: String) throws(BackupFault) -> Backup {
        do throws(BackupError) { return Backup(try BackupFile.readHead(path).0) } catch { throw BackupFault(description: error.description) }
    }

    /// Takes the state out as well, and looks at every page and row of it: what a restore would do.
    ///
    /// - Parameter scratch: a path for the copy, which is removed again.
    package static func checkState(_ path: String, scratch: String) throws(BackupFault) -> Backup {
        defer { removeScratch(scratch) }
        do throws(BackupError) {
            let manifest = try BackupFile.extractState(path, to: scratch)
            let (store, _) = try BackupFile.openState(scratch, manifest, file: path)
            try? store.close()
            return Backup(manifest)
        } catch {
            throw BackupFault(description: error.description)
        }
    }

    /// Reads from the state which restores and recoveries led to it, and whether it belongs to a test copy.
    ///
    /// - Parameter scratch: a path for a copy of the state, which is removed again.
    package static func origin(of path: String, scratch: String) throws(BackupFault) -> (history: RebuildHistory, testCopyID: String?) {
        defer { removeScratch(scratch) }
        do throws(BackupError) {
            let (store, state) = try BackupFile.openState(scratch, BackupFile.extractState(path, to: scratch), file: path)
            try? store.close()
            return (RebuildHistory(of: state), state.cluster?.testCopyID)
        } catch {
            throw BackupFault(description: error.description)
        }
    }

    static func removeScratch(_ path: String) {
        for suffix in ["", "-wal", "-shm"] { try? PrivateFile.remove(path + suffix) }
    }

    /// Whether a passphrase opens the data key inside, even if the backup was changed.
    package static func isOpened(_ path: String, by passphrase: SecretBytes) -> Bool {
        guard let (manifest, _) = try? BackupFile.readHead(path) else { return false }
        return (try? manifest.key.open(clusterID: manifest.clusterID, passphrase: passphrase, file: path)) != nil
    }

    /// Throws unless the passphrase opens the data key inside, and any MAC matches.
    package static func checkKey(_ path: String, passphrase: SecretBytes, exports: [ExportMAC] = []) throws(BackupFault) {
        let dataKey: SecretBytes
        do throws(BackupError) {
            dataKey = try BackupFile.check(path).dataKey(passphrase: passphrase, file: path)
        } catch {
            throw BackupFault(description: error.description)
        }
        for mac in exports { _ = try mac.isConfirmed(by: dataKey) }
    }

    /// By its first bytes; what is in it may still be damaged.
    package static func isOne(_ path: String) -> Bool { BackupFile.isOne(path) }

    /// Whether a file that starts with these bytes is a backup.
    package static func isBeginning(_ bytes: [UInt8]) -> Bool { BackupFile.isBeginning(bytes) }

    /// How long a file will be of which this is the beginning; nil while too little is there.
    package static func expectedByteCount(beginning bytes: [UInt8]) -> UInt64? { BackupFile.expectedByteCount(beginning: bytes) }

    package func count(of collection: String) -> Int64 { rows[collection]?.integerValue ?? 0 }
}

/// Why a file is no backup that could be restored, with what to do.
package struct BackupFault: Error, Equatable, Sendable, CustomStringConvertible {
    package let description: String
}
