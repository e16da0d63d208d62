import Cluster
import Commands
import Crypto
import Notation

/// A temporary file for a backup that comes from a pipe or goes into one, so that all of it is verified before it is used.
///
/// The file has no name, so it disappears however the command ends.
final class BackupSpool: Sendable {
    let descriptor: Int32
    let directory: String

    var path: String { "/proc/self/fd/\(descriptor)" }

    /// A container with a read-only root file system usually still has /dev/shm.
    init(directories: [String] = [Terminal.environment("TMPDIR") ?? "/tmp", "/dev/shm"]) throws(CommandFailure) {
        for directory in directories {
            let name = "\(directory)/credence-\(Hex.encode(SecureRandom.bytes(8)))"
            guard let descriptor = Terminal.create(name) else { continue }
            Terminal.remove(name)
            self.descriptor = descriptor
            self.directory = directory
            return
        }
        throw .refused("cannot create a temporary file for the backup; set TMPDIR to a writable directory")
    }

    deinit { Terminal.dismiss(descriptor) }

    var fullMessage: String {
        "cannot write a temporary copy of the backup in \(directory); set TMPDIR to a directory with more space"
    }

    /// Calls `work` with the path of a regular file that contains the backup in `file`.
    static func reading(_ file: String, _ work: (String) throws(CommandFailure) -> Void) throws(CommandFailure) {
        guard StreamArgument.isInput(file) else { return try work(file) }
        guard !(StreamArgument.isStandardInput(file) && Terminal.isInputTerminal) else {
            throw .usage("standard input is a terminal; redirect it from a backup file or a pipe")
        }
        let spool = try BackupSpool()
        defer { withExtendedLifetime(spool) {} }
        try spool.fill(from: file)
        do throws(CommandFailure) {
            try work(spool.path)
        } catch {
            throw CommandFailure(
                status: error.status,
                message: error.message.replacing(spool.path, with: StreamArgument.name(ofInput: file)))
        }
    }

    /// Copies a stream, but little more than its header announces, so that wrong input cannot fill the disk.
    func fill(from file: String) throws(CommandFailure) {
        var beginning: [UInt8] = []
        var announced: UInt64?
        var copied: UInt64 = 0
        var isTooLong: Bool { copied > (announced ?? 0) + UInt64(BackupDownload.beginningBytesMax) }
        do throws(CommandFailure) {
            try StreamArgument.read(file) { (piece) throws(CommandFailure) in
                guard Terminal.writeWhole(piece, to: descriptor) else { throw .refused(fullMessage) }
                copied += UInt64(piece.count)
                if announced == nil {
                    beginning += piece
                    announced = Backup.expectedByteCount(beginning: beginning)
                }
                guard isTooLong else { return }
                throw .refused("\(StreamArgument.name(ofInput: file)) is damaged: it is longer than its header says")
            }
        } catch {
            // If there is no valid header, the reader of the copy explains what is wrong with it.
            guard isTooLong, announced == nil else { throw error }
        }
    }

    /// - Returns: false if not everything was written.
    func copy(to output: Int32) -> Bool {
        guard let input = Terminal.openForReading(path) else { return false }
        defer { Terminal.dismiss(input) }
        while let piece = Terminal.read(input, countMax: 1 << 16) {
            if piece.isEmpty { return true }
            guard Terminal.writeWhole(piece, to: output) else { return false }
        }
        return false
    }
}
