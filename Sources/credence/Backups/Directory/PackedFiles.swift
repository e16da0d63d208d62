import Commands
import EventLoop
import Notation

/// Asks the system's programs whether an archive or a compressed file has anything that its directory lacks.
extension BackupFiles {
    private static let decompressors: [Substring: String] = [
        "gz": "gzip", "xz": "xz", "zst": "zstd", "bz2": "bzip2", "lz4": "lz4",
    ]

    /// Nil if the file cannot be read.
    static func unpackedSize(of path: String) -> UInt64? {
        guard let program: String = path.split(separator: ".").last.flatMap({ decompressors[$0] }) else { return nil }
        let file: String = ShellWord.quoted(path)
        return output(of: "\(program) -tq < \(file) && \(program) -dc < \(file) | wc -c")?.first.flatMap { UInt64($0) }
    }

    /// False if `tar` can read the archive, and the directory has each file in it that is named like a backup or an export.
    func mayLackFile(ofArchive path: String) -> Bool {
        let describe: String = ShellWord.quoted(
            #"printf '%s %s %s\n' "$TAR_SIZE" "$(sha256sum | cut -c 1-64)" "$TAR_FILENAME""#)
        guard
            let lines: [Substring] = Self.output(
                of: "tar --force-local -xf \(ShellWord.quoted(path)) --to-command=\(describe)")
        else { return true }
        let own: [(path: String, size: UInt64)] = (backups.map(\.path) + exportPaths).compactMap { path in
            (try? FileFacts(of: path)).map { (path, $0.byteCount) }
        }
        return lines.contains { line in
            let fields: [Substring] = line.split(separator: " ", maxSplits: 2)
            guard fields.count == 3, let size = UInt64(fields[0]) else { return true }
            // On macOS, tar stores the attributes of each file in another file.
            guard BackupFileName(String(fields[2])).kind != nil, !("/" + fields[2]).contains("/._") else {
                return false
            }
            return !own.contains { file in
                guard file.size == size else {
                    return file.size > size && Self.isSameScheduledExport(String(fields[2]), file.path)
                }
                return Self.output(of: "sha256sum < \(ShellWord.quoted(file.path))")?.first?.hasPrefix(fields[1])
                    == true
            }
        }
    }

    /// The timer extends such an export every minute.
    private static func isSameScheduledExport(_ first: String, _ second: String) -> Bool {
        let name = BackupFileName(first)
        return name.kind == .export && name.stem != nil
            && first.split(separator: "/").last == second.split(separator: "/").last
    }

    private static func output(of command: String) -> [Substring]? {
        ShellCommand.output(of: "{ \(command); } </dev/null 2>/dev/null").map {
            String(decoding: $0, as: UTF8.self).split(separator: "\n")
        }
    }
}
