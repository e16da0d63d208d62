internal import CUV
internal import Glibc

/// Writes that need no new disk blocks. They also work when only root may allocate the blocks that are free.
extension PrivateFile {
    /// Allocates blocks for a range of an existing file. The file's size and content do not change.
    package static func preallocate(_ path: String, range: Range<UInt64>) throws(FileError) {
        let file = try FileDescriptor.open(path, O_WRONLY)
        let mode = Int32(credence_fallocate_keep_size)
        try FileError.check("allocate", path, fallocate(file.number, mode, off_t(range.lowerBound), off_t(range.count)))
    }

    /// The file that `writeUsingSpare` writes to when the disk is full. Its content has no meaning.
    package static func spare(of path: String) -> String { "\(path).spare" }

    /// Like `write`, but keeps a spare file beside `path`. If the disk is full, the bytes go into the blocks of the spare
    /// file, and the two files are swapped atomically.
    package static func writeUsingSpare(_ bytes: [UInt8], to path: String) throws(FileError) {
        do throws(FileError) {
            try write(bytes, to: path)
        } catch {
            guard error.isDiskFull else { throw error }
            // If the spare file does not help, the full disk is still the cause to report.
            let isWritten = (try? swapIn(bytes, at: path)) != nil
            guard isWritten else { throw error }
            return
        }
        // After a normal write, reserve the spare file for a later full disk. Twice the size lets the content grow.
        let spareBytes = (try? FileFacts(of: spare(of: path)).byteCount) ?? 0
        if spareBytes < bytes.count { try? allocate(spare(of: path), byteCount: 2 * UInt64(bytes.count)) }
    }

    private static func swapIn(_ bytes: [UInt8], at path: String) throws(FileError) {
        let sparePath = spare(of: path)
        // Until an earlier swap is durable, the spare file is the one that a power failure would restore.
        try synchronizeDirectory(of: path)
        let file = try FileDescriptor.open(sparePath, O_WRONLY | O_NOFOLLOW)
        try file.writeAll(bytes.span, path: sparePath)
        try FileError.check("write", sparePath, ftruncate(file.number, off_t(bytes.count)))
        try file.synchronize(path: sparePath)
        let flags = UInt32(credence_rename_exchange)
        try FileError.check("replace", path, unsafe renameat2(AT_FDCWD, sparePath, AT_FDCWD, path, flags))
        try synchronizeDirectory(of: path)
    }
}
