import Cluster
import Commands
import Crypto
import EventLoop
import Notation

/// A temporary file for a backup that comes from a pipe or goes into one, so that all of it is verified before it is used.
///
/// The file has no name, so it disappears however the command ends.
final class BackupSpool: Sendable {
    private let file: FileDescriptor
    let directory: String

    var path: String { "/proc/self/fd/\(file.number)" }

    /// A container with a read-only root file system usually still has /dev/shm.
    convenience init(directories: [String] = [Terminal.environment("TMPDIR") ?? "/tmp", "/dev/shm"])
        throws(CommandFailure)
    {
        for directory in directories {
            let name = "\(directory)/credence-\(Hex.encode(SecureRandom.bytes(8)))"
            guard let file = try? FileDescriptor.createNew(name) else { continue }
            try? PrivateFile.discard(name)
            self.init(file: file, directory: directory)
            return
        }
        throw .refused("cannot create a temporary file for the backup; set TMPDIR to a writable directory")
    }

    private init(file: consuming FileDescriptor, directory: String) {
        self.file = file
        self.directory = directory
    }

    /// What error messages call the file.
    var displayName: String { "a temporary copy of the backup in \(directory)" }

    func append(_ bytes: [UInt8]) throws(FileError) {
        try file.writeNext(bytes, path: path)
    }

    /// Calls `work` with the path of a regular file that contains the backup in `file`. Standard input or a named pipe
    /// is copied to a spool first.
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
        // The size that the header announces. Nil until a valid header has arrived.
        var announced: UInt64?
        var copied: UInt64 = 0
        // `beginningBytesMax` is more than any header needs, so input without a header is also cut off there.
        var isTooLong: Bool { copied > (announced ?? 0) + UInt64(BackupDownload.beginningBytesMax) }
        do throws(CommandFailure) {
            try StreamArgument.read(file) { (piece) throws(CommandFailure) in
                do throws(FileError) {
                    try append(piece)
                } catch {
                    guard error.isDiskFull else { throw .cannotWrite(displayName, because: error) }
                    throw .refused("cannot write \(displayName); set TMPDIR to a directory with more space")
                }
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

    /// Writes the whole backup to `output`, and closes it.
    func copy(to output: consuming FileDescriptor) throws(CommandFailure) {
        let outputName = "the output"
        do throws(FileError) {
            let input = try FileDescriptor.openForReading(path)
            while true {
                let piece = try input.readNext(path: path)
                if piece.isEmpty { break }
                try output.writeNext(piece, path: outputName)
            }
            try output.finish(path: outputName)
        } catch {
            let name = "the whole backup to \(outputName)"
            if error.isBrokenPipe { throw .refused("cannot write \(name); its reader has exited") }
            throw .cannotWrite(name, because: error)
        }
    }
}
