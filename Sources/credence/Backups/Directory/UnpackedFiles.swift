import EventLoop
import Intake

/// What an archive or a compressed file has that its directory lacks.
enum PackedContent {
    case nothing
    /// A backup or an export, with its path.
    case entries(String)
    /// Another archive, or a compressed or encrypted file, which is not searched.
    case unsearched(String)
    /// The file cannot be read.
    case unreadable

    var isUncertain: Bool {
        switch self {
        case .nothing, .entries: false
        case .unsearched, .unreadable: true
        }
    }
}

/// Finds out whether an archive or a compressed file has anything that its directory lacks.
struct UnpackedFiles {
    private var pathsBySize: [UInt64: [String]] = [:]
    /// The size of the longest export with each scheduled name.
    private var exportSizesByName: [Substring: UInt64] = [:]
    private var hashesByPath: [String: [UInt8]] = [:]

    init(_ files: BackupFiles) {
        for path in files.backups.map(\.path) + files.unusable.map(\.path) { add(path) }
        for path in files.exportPaths {
            guard let byteCount: UInt64 = add(path), let name: Substring = Self.scheduledName(of: path) else {
                continue
            }
            exportSizesByName[name] = max(byteCount, exportSizesByName[name] ?? 0)
        }
    }

    /// - Parameter isLater: Whether a file in it may be newer than the backup that is restored.
    mutating func content(of packed: PackedFile, where isLater: (FileSummary) -> Bool) -> PackedContent {
        guard let summaries: [FileSummary] = packed.summaries() else { return .unreadable }
        let lacking: [FileSummary] = summaries.filter { isLater($0) && !contain($0) }
        if let file: FileSummary = lacking.first(where: \.mayHaveEntries) { return .entries(file.path) }
        return lacking.first.map { .unsearched($0.path) } ?? .nothing
    }

    /// Whether the directory has the same file under any name, or a later version of a scheduled export.
    private mutating func contain(_ file: FileSummary) -> Bool {
        // The timer extends such an export every minute.
        if let name: Substring = Self.scheduledName(of: file.path), file.byteCount < exportSizesByName[name] ?? 0 {
            return true
        }
        let candidates: [String] = pathsBySize[file.byteCount] ?? []
        return candidates.contains { hash(of: $0) == file.sha256 }
    }

    private static func scheduledName(of path: String) -> Substring? {
        BackupFileName(path).stem == nil ? nil : path.split(separator: "/").last
    }

    @discardableResult private mutating func add(_ path: String) -> UInt64? {
        guard let byteCount: UInt64 = (try? FileFacts(of: path))?.byteCount else { return nil }
        pathsBySize[byteCount, default: []].append(path)
        return byteCount
    }

    private mutating func hash(of path: String) -> [UInt8]? {
        if hashesByPath[path] == nil { hashesByPath[path] = PackedFile.summary(ofPlain: path)?.sha256 }
        return hashesByPath[path]
    }
}
