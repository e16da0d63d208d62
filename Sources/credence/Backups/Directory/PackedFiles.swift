import Cluster
import Commands
import EventLoop
import Notation

/// Asks the system's programs whether an archive or a compressed file has anything that its directory lacks.
extension BackupFiles {
    private static let decompressors: [Substring: String] = [
        "gz": "gzip", "xz": "xz", "zst": "zstd", "bz2": "bzip2", "lz4": "lz4",
    ]

    private static let tarMagicOffset: Int = 257

    /// Nil if the file cannot be read.
    static func unpackedSize(of path: String) -> UInt64? {
        guard let program: String = path.split(separator: ".").last.flatMap({ decompressors[$0] }) else { return nil }
        let file: String = ShellWord.quoted(path)
        return output(of: "\(program) -tq < \(file) && \(program) -dc < \(file) | wc -c")?.first.flatMap { UInt64($0) }
    }

    /// False if `tar` can read the archive, and the directory has each file in it that may be a backup or an export.
    func mayLackFile(ofArchive path: String) -> Bool {
        let script: String = ShellWord.quoted(ArchivedFile.script(size: "$TAR_SIZE", name: "$TAR_FILENAME"))
        let command: String =
            "TAR_OPTIONS= tar --force-local --ignore-zeros -xf \(ShellWord.quoted(path)) --to-command=\(script)"
        guard !Self.isTruncatedTar(path), let lines: [Substring] = Self.output(of: command) else { return true }
        return lines.contains { line in ArchivedFile(line).map { $0.mayHaveEntries && !contain($0) } ?? true }
    }

    /// GNU tar accepts an archive that lacks the zeros at its end.
    private static func isTruncatedTar(_ path: String) -> Bool {
        output(of: "\(unpacking(path)) | tail -c 1024 | tr -d '\\000' | wc -c") != ["0"]
    }

    /// A shell command that prints the content. Each decompressor fails for another's format.
    private static func unpacking(_ path: String) -> String {
        let readers: [String] = decompressors.values.sorted().map { "\($0) -dc" } + ["cat"]
        let read: String = readers.map { "\($0) < \(ShellWord.quoted(path))" }.joined(separator: " || ")
        return "{ \(read); } 2>/dev/null"
    }

    static func kind(ofUnpacked path: String) -> BackupFileName.Kind? {
        ShellCommand.output(of: "\(unpacking(path)) | head -c \(magicBytes)").flatMap(kind(ofStart:))
    }

    static func kind(ofStart start: [UInt8]) -> BackupFileName.Kind? {
        if Backup.isBeginning(start) { return .backup }
        if start.dropFirst(tarMagicOffset).starts(with: "ustar".utf8) { return .archive }
        return start.contains("\"\(ExportOutline.headerField)\"".utf8) ? .export : nil
    }

    private func contain(_ file: ArchivedFile) -> Bool {
        (backups.map(\.path) + exportPaths + unusable.map(\.path)).contains { path in
            guard let size: UInt64 = (try? FileFacts(of: path))?.byteCount else { return false }
            // The timer extends a scheduled export every minute.
            if size > file.size, file.isScheduledExport, path.hasSuffix("/" + file.name) { return true }
            guard size == file.size else { return false }
            let command: String = "\(ArchivedFile.script(size: "0", name: "-")) < \(ShellWord.quoted(path))"
            let own: ArchivedFile? = Self.output(of: command)?.first.flatMap(ArchivedFile.init)
            return own?.start == file.start && own?.hashOfRest == file.hashOfRest
        }
    }

    private static func output(of command: String) -> [Substring]? {
        ShellCommand.output(of: "{ \(command); } </dev/null 2>/dev/null").map {
            String(decoding: $0, as: UTF8.self).split(separator: "\n")
        }
    }
}

/// One line of output about a file in an archive.
private struct ArchivedFile {
    let size: UInt64
    let start: [UInt8]
    let hashOfRest: Substring
    /// Without its directories.
    let name: String

    /// A shell command that prints the line for its standard input.
    static func script(size: String, name: String) -> String {
        let start: String = #"$(head -c \#(BackupFiles.magicBytes) | od -An -v -tx1 | tr -d ' \n')"#
        return #"{ printf '%s %s %s %s\n' "\#(size)" "\#(start)" "$(sha256sum | cut -c 1-64)" "\#(name)"; }"#
    }

    init?(_ line: Substring) {
        let fields: [Substring] = line.split(separator: " ", maxSplits: 3, omittingEmptySubsequences: false)
        guard fields.count == 4, let size = UInt64(fields[0]), let start: [UInt8] = Hex.decode(String(fields[1])) else {
            return nil
        }
        self.size = size
        self.start = start
        hashOfRest = fields[2]
        name = String(fields[3].split(separator: "/").last ?? "")
    }

    var isScheduledExport: Bool { BackupFileName(name).stem != nil && name.hasSuffix(LogExport.suffix) }

    var mayHaveEntries: Bool {
        // On macOS, tar stores the attributes of each file in another file, whose name has this prefix.
        let isNamedSo: Bool = BackupFileName(name).kind != nil && !name.hasPrefix("._")
        return isNamedSo || BackupFiles.kind(ofStart: start) != nil
    }
}
