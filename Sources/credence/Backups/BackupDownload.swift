import Cluster
import Commands
import Crypto
import EventLoop
import Notation
import Synchronization

/// A backup on its way into a file: beside it under another name until all of it is there, on the disk, and has been checked.
final class BackupDownload: Sendable {
    /// More than the lines in front of the state.
    static let beginningBytesMax = 128 << 10

    private struct Progressing: ~Copyable {
        /// The pipe if there is a spool, and otherwise the file at `partPath`. Nil once it is closed.
        var output: FileDescriptor?
        var byteCount: UInt64 = 0
        /// Until the whole length is known from it.
        var beginning: [UInt8] = []
        var progress: Progress?
        var writeError: FileError?
    }

    let path: String
    private let partPath: String
    private let state: Mutex<Progressing>
    /// Set if the backup goes into a pipe, which receives nothing until the whole backup is verified.
    private let spool: BackupSpool?

    init(to path: String) throws(CommandFailure) {
        if StreamArgument.isOutput(path) {
            let spool = try BackupSpool()
            state = Mutex(Progressing(output: try StreamArgument.openForWriting(path)))
            self.spool = spool
            self.path = spool.displayName
            partPath = spool.path
            return
        }
        spool = nil
        self.path = path
        partPath = "\(path).part-\(Hex.encode(SecureRandom.bytes(6)))"
        // The data key may be in it in clear.
        Terminal.removeOnSignal([partPath])
        state = Mutex(Progressing(output: try Self.create(partPath)))
    }

    private static func create(_ path: String) throws(CommandFailure) -> FileDescriptor {
        do throws(FileError) {
            return try FileDescriptor.createNew(path)
        } catch {
            throw .cannotCreate(path, because: error, advice: "its directory must exist and be writable")
        }
    }

    /// False when the disk did not take it.
    func receive(_ bytes: [UInt8]) -> Bool {
        state.withLock { state in
            do throws(FileError) {
                if let spool {
                    try spool.append(bytes)
                } else {
                    try state.output?.writeNext(bytes, path: partPath)
                }
            } catch {
                state.writeError = error
                return false
            }
            state.byteCount += UInt64(bytes.count)
            if state.progress == nil, state.beginning.count < Self.beginningBytesMax {
                state.beginning += bytes
                if let total = Backup.expectedByteCount(beginning: state.beginning) {
                    state.progress = Progress("saved", of: Int(clamping: total))
                    state.beginning = []
                }
            }
            state.progress?.show(Int(clamping: state.byteCount))
            return true
        }
    }

    var writeError: FileError? { state.withLock { $0.writeError } }

    /// - Parameter replacing: a file that has the name already.
    func finish(replacing: Bool) throws(CommandFailure) -> Backup {
        state.withLock { $0.progress?.end() }
        if spool == nil {
            do throws(FileError) {
                try takeOutput()?.finish(path: partPath)
            } catch {
                throw .cannotWrite(partPath, because: error)
            }
        }
        let backup: Backup
        do throws(BackupFault) { backup = try Backup.check(partPath) } catch { throw .refused("the downloaded backup is incomplete or corrupt: \(error)") }
        if let spool {
            guard let output = takeOutput() else { preconditionFailure("a download is finished only once") }
            try spool.copy(to: output)
            return backup
        }
        do throws(FileError) {
            try PrivateFile.publish(partPath, as: path, replacing: replacing)
        } catch {
            let action = "move the downloaded backup to \(path)"
            guard error.isTaken else { throw .cannot(action, because: error) }
            throw .refused("cannot \(action); if that file now exists, pass --force to replace it")
        }
        return backup
    }

    /// Leaves nothing behind.
    func abandon() {
        state.withLock { $0.progress?.end() }
        guard spool == nil else { return }
        state.withLock { $0.output = nil }
        try? PrivateFile.discard(partPath)
    }

    private func takeOutput() -> FileDescriptor? {
        state.withLock { $0.output.take() }
    }
}
