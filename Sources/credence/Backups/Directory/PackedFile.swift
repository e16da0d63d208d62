import Cluster
import Commands
import EventLoop
import Intake

/// An archive or a compressed file in a backup directory. The system's own programs decompress it, and nothing is written.
struct PackedFile {
    /// The most backups and exports that are compared for one archive.
    static let summariesMax: Int = 100_000
    /// Each file of a zip archive takes a run of `unzip`.
    static let zipFilesMax: Int = 10_000
    private static let zipListBytesMax: Int = 16 << 20

    let path: String
    /// Nil for a tar archive without compression.
    let compression: BinaryInput?

    /// The program that is needed to read it.
    var program: String? { compression == .zip ? "unzip" : compression?.decompressor }

    /// The files in it that are backups or exports, or may contain them. Nil unless it can be read completely.
    func summaries() -> [FileSummary]? {
        let modifiedAt: Int64 = (try? FileFacts(of: path))?.modifiedAt ?? .max
        if compression == .zip { return summariesOfZip(modifiedAt: modifiedAt) }
        guard BackupFileName(path).kind != .archive else { return summariesOfTar() }
        let unpackedPath: String = path.lastIndex(of: ".").map { String(path[..<$0]) } ?? path
        let file: FileSummary? = Self.summary(path: unpackedPath, modifiedAt: modifiedAt, reading: read)
        return file.map { [$0].filter(\.isOfInterest) }
    }

    /// The summary of a file that is not packed.
    static func summary(ofPlain path: String) -> FileSummary? {
        summary(path: path, modifiedAt: 0, reading: PackedFile(path: path, compression: nil).read)
    }

    private func read(into consume: ([UInt8]) -> Bool) -> Bool {
        if let program { return ProgramOutput.read(of: [program, "-dc"], input: path, into: consume) }
        guard let file = try? FileDescriptor.openForReading(path) else { return false }
        return file.readAll(path: path, into: consume)
    }

    private static func summary(path: String, modifiedAt: Int64, reading read: (([UInt8]) -> Bool) -> Bool)
        -> FileSummary?
    {
        var builder = FileSummary.Builder()
        let isWhole: Bool = read { bytes in
            builder.add(bytes[...])
            return true
        }
        return isWhole ? builder.finish(path: path, modifiedAt: modifiedAt) : nil
    }

    private func summariesOfTar() -> [FileSummary]? {
        var scanner = TarScanner()
        var found: [FileSummary] = []
        let isWhole: Bool = read { bytes in
            guard let files: [FileSummary] = try? scanner.add(bytes[...]) else { return false }
            found += files.filter(\.isOfInterest)
            return found.count <= Self.summariesMax
        }
        guard isWhole, scanner.isComplete else { return nil }
        return found
    }

    private func summariesOfZip(modifiedAt: Int64) -> [FileSummary]? {
        let argument: String = path.hasPrefix("/") ? path : "./" + path
        var list: [UInt8] = []
        let isListed: Bool = ProgramOutput.read(of: ["unzip", "-Z1", argument]) { bytes in
            list += bytes
            return list.count <= Self.zipListBytesMax
        }
        let names: [String] = list.split(separator: UInt8(ascii: "\n")).map { String(decoding: $0, as: UTF8.self) }
        guard isListed, names.count <= Self.zipFilesMax else { return nil }

        var found: [FileSummary] = []
        for name in names where !name.hasSuffix("/") {
            // The empty password prevents a prompt. A name is a pattern, unless its special characters are escaped.
            let pattern: String = name.map { "[]*?\\-".contains($0) ? "\\\($0)" : String($0) }.joined()
            let command: [String] = ["unzip", "-P", "", "-p", argument, pattern]
            let file: FileSummary? = Self.summary(path: name, modifiedAt: modifiedAt) {
                ProgramOutput.read(of: command, into: $0)
            }
            guard let file else { return nil }
            if file.isOfInterest { found.append(file) }
        }
        return found
    }
}

extension FileSummary {
    /// On macOS, tar stores the attributes of each file in another file with the same suffix (RFC 1740, appendix B).
    private static let appleDoubleMagic: [UInt8] = [0x00, 0x05, 0x16, 0x07]

    /// How the text formats of PGP, age and `openssl enc -a` begin.
    private static let encryptedTextOpenings: [String] = ["-----BEGIN", "age-encryption", "U2FsdGVk"]

    /// Whether it begins like a backup or an export, or is named like one. It may be damaged, compressed or encrypted.
    var mayHaveEntries: Bool {
        let firstLine = String(decoding: start.prefix { $0 != UInt8(ascii: "\n") }, as: UTF8.self)
        if Backup.isBeginning(start) || firstLine.contains("\"\(ExportOutline.headerField)\"") { return true }
        let name = BackupFileName(path)
        guard name.kind != nil, !start.starts(with: Self.appleDoubleMagic) else { return false }
        let isGeneratedName: Bool = name.stem != nil || name.lastEntry != nil
        let isCompressed: Bool = BinaryInput.compression(of: start[...]) != nil
        let plainPath: Substring = isCompressed ? path[..<(path.lastIndex(of: ".") ?? path.endIndex)] : path[...]
        return isGeneratedName || [LogExport.suffix, BackupDirectory.backupSuffix].contains(where: plainPath.hasSuffix)
    }

    /// A name such as `sudo.audit.log` is no reason for doubt if the content is other text.
    fileprivate var isOfInterest: Bool {
        if mayHaveEntries { return true }
        guard BackupFileName(path).kind != nil, !start.starts(with: Self.appleDoubleMagic) else { return false }
        return !isPlainText
    }

    /// False for a tar archive, and for compressed or encrypted data.
    private var isPlainText: Bool {
        let hasControlBytes: Bool = start.contains { $0 < UInt8(ascii: "\t") }
        return !hasControlBytes && !Self.encryptedTextOpenings.contains { start.starts(with: $0.utf8) }
    }
}
