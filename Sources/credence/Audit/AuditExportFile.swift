import Cluster
import Commands
import Crypto
import EventLoop
import JOSE
import Notation

/// An exported record: one JSON object a line. A line is only ever what this writes for what it says, so that a byte
/// that differs shows, wherever it stands.
///
///     {"credence_audit":1}
///     {"base":{"index":0,"chain":"00…"}}
///     {"index":1,"term":1,"kind":1,"bytes":"…","chain":"…"}
///     {"end":{"index":1,"chain":"…","mac":"…"}}
enum AuditExportFile {
    static let firstLine = AuditExportLines.first
    /// The largest entry in base64, with room to spare.
    static let lineBytesMax = 1 << 20
    private static let chunkBytes = 1 << 16

    static func line(_ text: AuditItemText) -> String {
        AuditExportLines.entry(index: text.index, term: text.term, kind: text.kind, bytes: text.bytes, chain: text.chain)
    }

    static func line(_ name: String, _ index: Int64, _ chain: [UInt8], mac: [UInt8]? = nil) -> String {
        AuditExportLines.point(name, index, chain, mac: mac)
    }

    static func isOne(_ path: String) throws(AuditFault) -> Bool {
        let file = try open(path)
        // Nil for a folder.
        return (try? file.readNext(countMax: 4, path: path)).flatMap { content(of: $0[...]).first } == UInt8(ascii: "{")
    }

    private static func open(_ path: String) throws(AuditFault) -> FileDescriptor {
        do throws(FileError) {
            return try FileDescriptor.openForReading(path)
        } catch {
            throw .unreadable("cannot open \(path); check that it exists and is readable")
        }
    }

    // MARK: - Reading

    /// - Parameter each: receives every entry after it has been verified.
    static func check(
        _ path: String, into check: inout AuditCheck, each: (AuditItemText) throws(AuditFault) -> Void = { _ in }
    ) throws(AuditFault) {
        let file = try open(path)
        var reader = Reader(check: check)
        var pending: [UInt8] = []
        while true {
            let chunk: [UInt8]
            do throws(FileError) {
                chunk = try file.readNext(countMax: chunkBytes, path: path)
            } catch {
                throw .unreadable("cannot read \(path): \(error.reason)")
            }
            if chunk.isEmpty { break }
            pending += chunk
            var lines = pending.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
            let rest = lines.removeLast()
            for line in lines { try reader.take(Self.content(of: line), each) }
            guard rest.count <= lineBytesMax else { throw reader.damaged("its line in the file is too long") }
            pending = Array(rest)
        }
        // The last line may lack its line end.
        let wasAtEnd = reader.isAtEnd
        if !pending.isEmpty { try? reader.take(Self.content(of: pending[...]), each) }
        guard reader.isAtEnd, pending.isEmpty || !wasAtEnd else { throw reader.damaged("the file is truncated") }
        check = reader.check
    }

    /// A terminal or an editor may have added carriage returns or a byte order mark.
    private static func content(of line: ArraySlice<UInt8>) -> [UInt8] {
        var line = line.starts(with: [0xEF, 0xBB, 0xBF]) ? line.dropFirst(3) : line
        while line.last == UInt8(ascii: "\r") { line.removeLast() }
        return Array(line)
    }

    private struct Reader {
        var check: AuditCheck
        private var hasBegun = false
        /// Set between a base line and the next entry.
        private var base: AuditItemText.Base?
        private(set) var isAtEnd = false

        init(check: AuditCheck) { self.check = check }

        func damaged(_ what: String) -> AuditFault { .entry(index: UInt64(max(0, check.index) + 1), what: what) }

        mutating func take(_ line: [UInt8], _ each: (AuditItemText) throws(AuditFault) -> Void) throws(AuditFault) {
            guard hasBegun else {
                guard line == Array(firstLine.utf8) else { throw .unreadable("the file does not start with an audit export header that this version supports") }
                return hasBegun = true
            }
            // An editor may have appended blank lines.
            if isAtEnd, line.isEmpty { return }
            guard !isAtEnd else { throw damaged("the file has data after the end marker") }
            guard let json = try? JSON(trusting: line) else { throw damaged("its line in the file is corrupt") }
            let mac: [UInt8]? = json["end"]?["mac"]?.stringValue.flatMap { Hex.decode($0) }
            if let base = Self.point(json["base"]), line == Array(AuditExportFile.line("base", base.index, base.chain).utf8) {
                try check.begin(at: base.index, chain: base.chain)
                self.base = base
            } else if let end = Self.point(json["end"]), line == Array(AuditExportFile.line("end", end.index, end.chain, mac: mac).utf8) {
                guard end.index == check.index, end.chain == check.chain else { throw damaged("the last entry does not match the end marker of the file") }
                isAtEnd = true
            } else if var text = Self.entry(json), line == Array(AuditExportFile.line(text).utf8) {
                try check.take(text)
                text.base = base.take()
                try each(text)
            } else {
                throw damaged("its line in the file is corrupt")
            }
        }

        private static func point(_ json: JSON?) -> AuditItemText.Base? {
            guard let index = json?["index"]?.integerValue, index >= 0, let chain = json?["chain"]?.stringValue.flatMap({ Hex.decode($0) })
            else { return nil }
            return AuditItemText.Base(index: index, chain: chain)
        }

        private static func entry(_ json: JSON) -> AuditItemText? {
            guard let index = json["index"]?.integerValue, let term = json["term"]?.integerValue, let kind = json["kind"]?.integerValue,
                let bytes = json["bytes"]?.stringValue.flatMap({ Base64.decode($0) }),
                let chain = json["chain"]?.stringValue.flatMap({ Hex.decode($0) })
            else { return nil }
            return AuditItemText(index: index, term: term, kind: kind, bytes: bytes, chain: chain)
        }
    }

    // MARK: - Writing

    final class Writer {
        let path: String
        /// Nil once the file is closed.
        private var file: FileDescriptor?
        private var hasBegun = false
        private var index: Int64 = -1

        init(path: String, file: consuming FileDescriptor) {
            self.path = path
            self.file = consume file
        }

        convenience init(creating path: String) throws(CommandFailure) {
            let file: FileDescriptor
            do throws(FileError) {
                file = try FileDescriptor.createNew(path)
            } catch {
                throw .cannotCreate(path, because: error, advice: "the file must not exist yet, and its directory must be writable")
            }
            self.init(path: path, file: file)
        }

        func write(_ text: AuditItemText) throws(CommandFailure) {
            try begin()
            // A page begins where the one before ended, unless there is a gap.
            if let base = text.base, base.index != index { try put(AuditExportFile.line("base", base.index, base.chain)) }
            try put(AuditExportFile.line(text))
            index = text.index
        }

        func finish(_ check: AuditCheck) throws(CommandFailure) {
            try begin()
            try put(AuditExportFile.line("end", check.index, check.chain, mac: check.mac))
            do throws(FileError) {
                try file.take()?.finish(path: path)
            } catch {
                throw .cannotWrite(path, because: error)
            }
        }

        func abandon() { file = nil }

        private func begin() throws(CommandFailure) {
            guard !hasBegun else { return }
            hasBegun = true
            try put(firstLine)
        }

        private func put(_ line: String) throws(CommandFailure) {
            do throws(FileError) {
                try file?.writeNext(Array((line + "\n").utf8), path: path)
            } catch {
                throw .cannotWrite(path, because: error)
            }
        }
    }
}
