import Cluster
import Commands
import Crypto
import Notation
import Synchronization

/// A backup on its way into a file: beside it under another name until all of it is there, on the disk, and has been checked.
final class BackupDownload: Sendable {
    /// More than the lines in front of the state.
    static let beginningBytesMax = 128 << 10

    private struct Progressing {
        var byteCount: UInt64 = 0
        /// Until the whole length is known from it.
        var beginning: [UInt8] = []
        var progress: Progress?
        var hasFailed = false
        var isOpen = true
    }

    let path: String
    private let partPath: String
    private let descriptor: Int32
    private let state = Mutex(Progressing())
    /// Set if the backup goes into a pipe, which receives nothing until the whole backup is verified.
    private let stream: (spool: BackupSpool, output: Int32)?

    init(to path: String) throws(CommandFailure) {
        if StreamArgument.isOutput(path) {
            let spool = try BackupSpool()
            stream = (spool, try StreamArgument.openForWriting(path))
            self.path = "a temporary copy of the backup in \(spool.directory)"
            (partPath, descriptor) = (spool.path, spool.descriptor)
            return
        }
        stream = nil
        self.path = path
        partPath = "\(path).part-\(Hex.encode(SecureRandom.bytes(6)))"
        // The data key may be in it in clear.
        Terminal.removeOnSignal([partPath])
        guard let descriptor = Terminal.create(partPath) else {
            throw .refused("cannot create \(partPath); its directory must exist and be writable")
        }
        self.descriptor = descriptor
    }

    /// False when the disk did not take it.
    func receive(_ bytes: [UInt8]) -> Bool {
        state.withLock { state in
            guard Terminal.writeWhole(bytes, to: descriptor) else {
                state.hasFailed = true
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

    var hasFailed: Bool { state.withLock { $0.hasFailed } }

    /// - Parameter replacing: a file that has the name already.
    func finish(replacing: Bool) throws(CommandFailure) -> Backup {
        state.withLock { $0.progress?.end() }
        let isOnDisk = stream != nil || state.withLock { state in
            state.isOpen = false
            return Terminal.finish(descriptor)
        }
        guard isOnDisk else { throw .refused("cannot write \(partPath); check that the disk has free space") }
        let backup: Backup
        do throws(BackupFault) { backup = try Backup.check(partPath) } catch { throw .refused("the downloaded backup is incomplete or corrupt: \(error)") }
        if let stream {
            guard stream.spool.copy(to: stream.output), Terminal.finish(stream.output) else {
                throw .refused("cannot write the whole backup to the output; its reader has exited, or its disk is full")
            }
            return backup
        }
        guard Terminal.name(partPath, as: path, replacing: replacing) else {
            throw .refused("cannot move the downloaded backup to \(path); if that file now exists, pass --force to replace it")
        }
        return backup
    }

    /// Leaves nothing behind.
    func abandon() {
        guard stream == nil else { return state.withLock { $0.progress?.end() } }
        state.withLock { state in
            state.progress?.end()
            if state.isOpen { Terminal.dismiss(descriptor) }
            state.isOpen = false
        }
        Terminal.remove(partPath)
    }
}
