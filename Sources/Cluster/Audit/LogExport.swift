import Crypto
import EventLoop
import Notation

/// An audit export of a stopped member's whole log.
///
/// Its name has the member, the first and last index, and the start of the chain hash. A file with the same name therefore
/// has the same content.
package struct LogExport: Sendable {
    package static let suffix: String = ".audit"
    private static let hashBytesInName: Int = 6

    package let name: String
    package let lastIndex: UInt64
    /// Zero if the log has only routine entries.
    let lastChangeIndex: UInt64
    private let dataDirectory: String

    /// Exports the log into a directory. Returns nil if the log has no entries.
    package static func write(from dataDirectory: String, into target: String) throws(StartError) -> LogExport? {
        let directory = try DataDirectory(existing: dataDirectory)
        defer { directory.release() }
        let export: LogExport? = try LogExport(of: directory)
        try export?.write(into: target)
        return export
    }

    /// Verifies the log, and writes nothing yet. Nil if the log has no entries.
    init?(of directory: DataDirectory) throws(StartError) {
        let file: MemberFile = try AuditFiles.settle(directory)
        var indexes: ClosedRange<UInt64>?
        var lastChain: [UInt8] = []
        var lastChange: UInt64 = 0
        try Self.read(directory.path) { index, _, kind, bytes, _, chain in
            indexes = min(indexes?.lowerBound ?? index, index)...index
            lastChain = chain
            if EntrySignificance(index: index, kind: UInt64(kind), payload: bytes).isChange { lastChange = index }
        }
        guard let indexes else { return nil }
        let hash: String = Hex.encode(Array(lastChain.prefix(Self.hashBytesInName)))
        name = "\(file.name)-\(indexes.lowerBound)-\(indexes.upperBound)-\(hash)\(Self.suffix)"
        lastIndex = indexes.upperBound
        lastChangeIndex = lastChange
        dataDirectory = directory.path
    }

    /// The file is durable when this returns.
    func write(into target: String) throws(StartError) {
        let path: String = "\(target)/\(name)"
        let output = Output(path: path + ".part")
        try? PrivateFile.discard(output.path)
        defer { try? PrivateFile.discard(output.path) }
        try Self.read(dataDirectory, each: output.add)
        do throws(FileError) {
            try output.finish()
            try PrivateFile.publish(output.path, as: path, replacing: true)
        } catch {
            throw .dataDirectoryUnusable(path: target, reason: "the audit log cannot be exported into it: \(error)")
        }
    }

    private static func read(_ directory: String, each: @escaping AuditFiles.EntryHandler) throws(StartError) {
        do throws(AuditFault) {
            _ = try AuditFiles.check(directory, each: each)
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
