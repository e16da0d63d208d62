import Crypto
import EventLoop
import Notation
import Raft
import Storage

/// An audit export of a stopped member's log.
///
/// Its name has the member, the first and last index, and the start of the chain hash. A file with the same name therefore
/// has the same content.
package struct LogExport: Sendable {
    package static let suffix: String = ".audit"
    private static let hashBytesInName: Int = 6

    package let name: String
    package let firstIndex: UInt64
    package let lastIndex: UInt64
    /// Zero if the log has only routine entries.
    let lastChangeIndex: UInt64
    /// A data directory, or its log file.
    private let source: String

    /// Exports the log into a directory. Returns nil if the log has no entries.
    ///
    /// - Parameter start: Returns the index of the first entry to export. Its argument tells whether the log contains the
    ///   last entry of a backup.
    package static func write(
        from dataDirectory: String, into target: String, start: (_ isContinued: (Backup) -> Bool) -> UInt64
    ) throws(StartError) -> LogExport? {
        let directory = try DataDirectory(existing: dataDirectory)
        defer { directory.release() }
        var firstIndex: UInt64 = 0
        let file: MemberFile = try AuditFiles.settle(directory) { stores in
            firstIndex = start { (try? stores.chain(at: LogIndex($0.index))) == $0.chain }
        }
        let export: LogExport? = try LogExport(reading: directory.path, file, from: firstIndex)
        try export?.write(into: target)
        return export
    }

    /// The last entry of an export that has its original name. The hash is shortened.
    package static func lastEntry(ofFileNamed name: String) -> (index: UInt64, chainPrefix: [UInt8])? {
        guard let stem = name.firstRange(of: suffix).map({ name[..<$0.lowerBound] }) else { return nil }
        let parts: [Substring] = stem.split(separator: "-", omittingEmptySubsequences: false).suffix(3)
        guard parts.count == 3, UInt64(parts[0]) != nil, let index = UInt64(parts[1]),
            let prefix = Hex.decode(String(parts[2])), prefix.count == hashBytesInName
        else { return nil }
        return (index, prefix)
    }

    /// Verifies the log from an entry on, and writes nothing yet. Nil if the log has no such entries.
    init?(of directory: DataDirectory, from firstIndex: UInt64 = 0) throws(StartError) {
        try self.init(reading: directory.path, try AuditFiles.settle(directory), from: firstIndex)
    }

    /// The whole log, or the Raft log alone if another file is damaged. That has the newest entries.
    static func salvaged(from directory: DataDirectory, _ file: MemberFile) -> LogExport? {
        (try? LogExport(of: directory)) ?? (try? LogExport(reading: directory.logPath, file, from: 0))
    }

    private init?(reading source: String, _ file: MemberFile, from first: UInt64) throws(StartError) {
        var indexes: ClosedRange<UInt64>?
        var lastChain: [UInt8] = []
        var lastChange: UInt64 = 0
        try Self.read(source, from: first) { index, _, kind, bytes, _, chain in
            indexes = min(indexes?.lowerBound ?? index, index)...index
            lastChain = chain
            if EntrySignificance(index: index, kind: UInt64(kind), payload: bytes).isChange { lastChange = index }
        }
        guard let indexes else { return nil }
        let hash: String = Hex.encode(Array(lastChain.prefix(Self.hashBytesInName)))
        name = "\(file.name)-\(indexes.lowerBound)-\(indexes.upperBound)-\(hash)\(Self.suffix)"
        firstIndex = indexes.lowerBound
        lastIndex = indexes.upperBound
        lastChangeIndex = lastChange
        self.source = source
    }

    /// The file is durable when this returns.
    func write(into target: String) throws(StartError) {
        let path: String = "\(target)/\(name)"
        let output = Output(path: path + ".part")
        try? PrivateFile.discard(output.path)
        defer { try? PrivateFile.discard(output.path) }
        try Self.read(source, from: firstIndex, each: output.add)
        do throws(FileError) {
            try output.finish()
            try PrivateFile.publish(output.path, as: path, replacing: true)
        } catch {
            throw .dataDirectoryUnusable(path: target, reason: "the audit log cannot be exported into it: \(error)")
        }
    }

    private static func read(_ directory: String, from first: UInt64, each: @escaping AuditFiles.EntryHandler)
        throws(StartError)
    {
        do throws(AuditFault) {
            _ = try AuditFiles.check(directory, from: first) { index, term, kind, bytes, previousChain, chain in
                if index >= first { each(index, term, kind, bytes, previousChain, chain) }
            }
        } catch {
            switch error {
            case .entry(let index, let what): throw .fileUnreadable(path: directory, reason: "entry \(index): \(what)")
            case .unreadable(let reason): throw .fileUnreadable(path: directory, reason: reason)
            }
        }
    }

    /// Collects lines and appends them to a file. `add` cannot throw, so `finish` throws the first failure.
    private final class Output {
        private static let bufferBytes: Int = 1 << 20

        let path: String
        private var buffer: [UInt8] = Array((AuditExportLines.first + "\n").utf8)
        private var writtenBytes: UInt64 = 0
        private var lastIndex: Int64 = -1
        private var lastChain: [UInt8] = []
        private var failure: FileError?

        init(path: String) { self.path = path }

        func add(index: UInt64, term: UInt64, kind: UInt8, bytes: [UInt8], previousChain: [UInt8], chain: [UInt8]) {
            let index = Int64(clamping: index)
            if index - 1 != lastIndex { put(AuditExportLines.point("base", index - 1, previousChain)) }
            put(
                AuditExportLines.entry(
                    index: index, term: Int64(clamping: term), kind: Int64(kind), bytes: bytes, chain: chain))
            lastIndex = index
            lastChain = chain
        }

        func finish() throws(FileError) {
            put(AuditExportLines.point("end", lastIndex, lastChain))
            flush()
            if let failure { throw failure }
            try PrivateFile.synchronize(path)
        }

        private func put(_ line: String) {
            buffer += (line + "\n").utf8
            if buffer.count >= Self.bufferBytes { flush() }
        }

        private func flush() {
            defer { buffer = [] }
            guard failure == nil else { return }
            do throws(FileError) {
                try PrivateFile.append(buffer, to: path, at: writtenBytes)
                writtenBytes += UInt64(buffer.count)
            } catch {
                failure = error
            }
        }
    }
}
