import Cluster
import EventLoop
import JOSE
import Notation

/// The first and the last position of an export, as its outer lines state them. The entries are not verified.
struct ExportOutline {
    /// The header with the first `base` line fits into this, and so does the `end` line.
    private static let outerBytes: Int = 512
    /// How many entries are read to find a position. A scheduled export overlaps the next one by about a minute.
    private static let overlapMax: UInt64 = 20_000

    /// The first line of an export has this field.
    static let headerField: String = "credence_audit"

    let path: String
    /// The position before the first entry.
    let base: LogPoint?
    /// Nil if the file is truncated.
    let end: LogPoint?
    let mac: ExportMAC?
    /// False if the file ends after a whole line, or within its end marker.
    let endsWithinEntry: Bool

    init(reading path: String) {
        self.path = path
        let byteCount: UInt64 = (try? FileFacts(of: path))?.byteCount ?? 0
        base = Self.point("base", in: path, at: 0)
        let tailOffset: UInt64 = byteCount - min(byteCount, UInt64(Self.outerBytes))
        end = Self.point("end", in: path, at: tailOffset)
        mac = Self.lines(of: path, at: tailOffset).lazy.compactMap { Self.mac(inEnd: $0["end"], of: path) }.first
        let tail: [UInt8] = (try? PrivateFile.read(path, from: tailOffset, countMax: Self.outerBytes)) ?? []
        let lastLine: ArraySlice<UInt8> =
            tail.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false).last ?? []
        endsWithinEntry = !zip(lastLine, #"{"end""#.utf8).allSatisfy { $0 == $1 }
    }

    static func hasHeader(_ path: String) -> Bool { lines(of: path, at: 0).first?[headerField] != nil }

    /// Whether the export has a position near its start, and goes on after it.
    func continues(_ point: LogPoint) -> Bool {
        guard let base, let end, (base.index..<max(base.index, end.index)).contains(point.index) else { return false }
        guard point.index > base.index else { return point == base }
        guard point.index - base.index <= Self.overlapMax else { return false }
        var found: LogPoint?
        var check = AuditCheck()
        try? AuditExportFile.check(path, into: &check) { (text) throws(AuditFault) in
            guard text.index >= point.index else { return }
            found = LogPoint(index: UInt64(clamping: text.index), chain: text.chain)
            throw .unreadable("the search is over")
        }
        return found == point
    }

    private static func mac(inEnd end: JSON?, of path: String) -> ExportMAC? {
        guard let mac: [UInt8] = end?["mac"]?.stringValue.flatMap({ Hex.decode($0) }),
            let chain: [UInt8] = end?["chain"]?.stringValue.flatMap({ Hex.decode($0) })
        else { return nil }
        return ExportMAC(mac, chain: chain, file: path)
    }

    private static func point(_ name: String, in path: String, at offset: UInt64) -> LogPoint? {
        for line in lines(of: path, at: offset) {
            guard let index = line[name]?["index"]?.integerValue.flatMap({ UInt64(exactly: $0) }),
                let chain = line[name]?["chain"]?.stringValue.flatMap({ Hex.decode($0) })
            else { continue }
            return LogPoint(index: index, chain: chain)
        }
        return nil
    }

    /// The complete JSON lines. An editor may have added a byte order mark.
    private static func lines(of path: String, at offset: UInt64) -> [JSON] {
        let bytes: [UInt8] = (try? PrivateFile.read(path, from: offset, countMax: outerBytes)) ?? []
        return bytes.split(separator: UInt8(ascii: "\n")).compactMap { line in
            try? JSON(parsing: Array(line.drop { $0 != UInt8(ascii: "{") }))
        }
    }
}

extension BackupFiles {
    /// Leaves out the files that end before the newest backup, and that another export continues.
    var recent: BackupFiles {
        guard let newest: UInt64 = backups.map(\.backup.index).max() else { return self }
        let outlines: [ExportOutline] = exportPaths.map(ExportOutline.init(reading:))
            .sorted { $0.base?.index ?? 0 > $1.base?.index ?? 0 }
        func isOutdated(_ end: LogPoint?) -> Bool {
            guard let end, end.index < newest else { return false }
            let nearest = outlines.first { $0.base?.index ?? .max <= end.index && $0.end?.index ?? 0 > end.index }
            return nearest?.continues(end) ?? false
        }
        var files: BackupFiles = self
        files.backups.removeAll { isOutdated($0.point) }
        let outdatedPaths = Set(outlines.filter { isOutdated($0.end) }.map(\.path))
        files.exportPaths.removeAll(where: outdatedPaths.contains)
        return files
    }
}
