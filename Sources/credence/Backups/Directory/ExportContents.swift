import Cluster
import Commands
import TrustStore

/// A position in a log. The start of the chain hash tells it apart from the same index in another history.
struct LogPoint: Hashable {
    let index: UInt64
    let mark: UInt64

    init(index: UInt64, mark: UInt64) {
        self.index = index
        self.mark = mark
    }

    init(index: UInt64, chain: [UInt8]) {
        self.init(index: index, mark: chain.prefix(MemoryLayout<UInt64>.size).reduce(0) { $0 << 8 | UInt64($1) })
    }

    var chainPrefix: [UInt8] {
        (0..<MemoryLayout<UInt64>.size).reversed().map { UInt8(truncatingIfNeeded: mark >> ($0 * 8)) }
    }

    func hasChain(startingWith prefix: [UInt8]) -> Bool { chainPrefix.starts(with: prefix) }
}

/// A run of consecutive entries in an export. It holds at most one entry, so that a week of exports fits in memory.
struct ExportSpan {
    let path: String
    /// The position before the first entry.
    let base: LogPoint
    private var marks: [UInt64]
    private(set) var lastTerm: UInt64 = 0
    private(set) var changeIndexes: [UInt64] = []
    /// The encoded command of the last change.
    var lastChange: [UInt8] = []
    /// Known only if the span has the entry that bootstrapped the cluster.
    var clusterID: String?
    /// The rebuilds, and the marks of test copies.
    private(set) var events: [(index: UInt64, significance: EntrySignificance)] = []

    init(path: String, base: LogPoint) {
        self.path = path
        self.base = base
        marks = [base.mark]
    }

    var end: LogPoint { LogPoint(index: base.index + UInt64(marks.count - 1), mark: marks[marks.count - 1]) }

    /// The time of the last change in Unix seconds.
    var changedAt: Int64? { (try? Command(decoding: lastChange)).map { $0.stampedAtMilliseconds / 1_000 } }

    func point(at index: UInt64) -> LogPoint? {
        guard (base.index...end.index).contains(index) else { return nil }
        return LogPoint(index: index, mark: marks[Int(index - base.index)])
    }

    func contains(_ point: LogPoint) -> Bool { self.point(at: point.index) == point }

    /// Whether the span has later entries of the same cluster. A test copy does not continue its original.
    func continues(_ point: LogPoint) -> Bool {
        guard end.index > point.index, contains(point) else { return false }
        return !events.contains { event in
            guard case .testCopy = event.significance else { return false }
            return event.index > point.index
        }
    }

    mutating func append(_ point: LogPoint, term: UInt64, _ significance: EntrySignificance) {
        marks.append(point.mark)
        lastTerm = term
        if significance.isChange { changeIndexes.append(point.index) }
        if significance != .routine, significance != .change { events.append((point.index, significance)) }
    }
}

/// The verified entries of an export file.
struct ExportContents {
    enum Detail {
        /// Enough to compare two files. Large entries are not decoded, and count as routine.
        case positions
        /// Also which entries are changes.
        case changes
    }

    /// The mark of a test copy is smaller than this.
    private static let smallEntryBytesMax: Int = 1_024

    /// The command that bootstraps a cluster is among this many first entries.
    private static let bootstrapIndexMax: UInt64 = 4

    private(set) var spans: [ExportSpan] = []
    /// Set if the file cannot be read to its end. The entries before the damage are still usable.
    private(set) var damage: String?

    init(reading path: String, _ detail: Detail = .changes) {
        var spans: [ExportSpan] = []
        var check = AuditCheck()
        do throws(AuditFault) {
            try AuditExportFile.check(path, into: &check) { text in
                if let base = text.base {
                    let point = LogPoint(index: UInt64(clamping: base.index), chain: base.chain)
                    if point != spans.last?.end { spans.append(ExportSpan(path: path, base: point)) }
                }
                Self.append(text, to: &spans[spans.count - 1], detail)
            }
        } catch {
            damage = AuditCommand.Verify.failure(error).message
        }
        self.spans = spans
    }

    /// Whether both files are intact, and this one has every entry of the other as a part of the same cluster.
    func contains(_ other: ExportContents) -> Bool {
        guard damage == nil, other.damage == nil else { return false }
        return other.spans.allSatisfy { span in
            spans.contains { $0.contains(span.base) && ($0.end == span.end || $0.continues(span.end)) }
        }
    }

    private static func append(_ text: AuditItemText, to span: inout ExportSpan, _ detail: Detail) {
        let index = UInt64(clamping: text.index)
        var significance: EntrySignificance = .routine
        if detail == .changes || text.bytes.count <= smallEntryBytesMax {
            significance = EntrySignificance(index: index, kind: UInt64(clamping: text.kind), payload: text.bytes)
        }
        span.append(LogPoint(index: index, chain: text.chain), term: UInt64(clamping: text.term), significance)
        if significance.isChange { span.lastChange = text.bytes }
        if index <= bootstrapIndexMax, let bootstrap = (try? Command(decoding: text.bytes))?.change as? FoundCluster {
            span.clusterID = bootstrap.id
        }
    }
}
