import JOSE
package import Raft
package import TrustStore

/// The messages with which voters and replicas copy audit log entries.
package enum AuditMessage: Equatable, Sendable {
    /// The sender has every applied entry except these.
    case gaps(AuditGaps)
    /// Asks for one page that ends with the last entry of this range.
    case request(ClosedRange<LogIndex>)
    case page(AuditRun)
    /// The sender cannot serve the request at the moment.
    case unavailable

    package static let pageEntriesMax: Int = 1_000
    /// A page shares its connection with heartbeats, so it is smaller than a batch of log entries.
    package static let pageBytesMax: Int = 256 << 10
}

extension AuditMessage {
    private enum Tag: UInt8 {
        case gaps = 1
        case request = 2
        case page = 3
        case unavailable = 4
    }

    func encode(into bytes: inout [UInt8]) {
        switch self {
        case .gaps(let gaps):
            bytes.append(Tag.gaps.rawValue)
            bytes.appendInteger(UInt64(gaps.ranges.count))
            for range in gaps.ranges { bytes.appendRange(range) }
        case .request(let range):
            bytes.append(Tag.request.rawValue)
            bytes.appendRange(range)
        case .page(let page):
            bytes.append(Tag.page.rawValue)
            bytes.appendInteger(page.base.index.rawValue)
            bytes.appendInteger(page.base.term.rawValue)
            bytes += page.baseChain
            bytes.appendInteger(UInt64(page.records.count))
            for record in page.records { bytes.appendRecord(record) }
        case .unavailable:
            bytes.append(Tag.unavailable.rawValue)
        }
    }

    init?(from reader: inout FrameFieldReader) {
        let message: AuditMessage? =
            switch reader.byte().flatMap(Tag.init) {
            case .gaps: reader.gaps().map(AuditMessage.gaps)
            case .request: reader.range().map(AuditMessage.request)
            case .page: reader.page().map(AuditMessage.page)
            case .unavailable: .unavailable
            case nil: nil
            }
        guard let message else { return nil }
        self = message
    }
}

extension [UInt8] {
    fileprivate mutating func appendRange(_ range: ClosedRange<LogIndex>) {
        appendInteger(range.lowerBound.rawValue)
        appendInteger(range.upperBound.rawValue)
    }

    fileprivate mutating func appendRecord(_ record: AuditRecord) {
        appendInteger(record.entry.term.rawValue)
        append(record.entry.kind.rawValue)
        appendCounted(record.entry.payload)
        append(contentsOf: record.chain)
        // An unknown outcome is sent as an empty field, which is decoded as nil.
        appendCounted(record.outcome?.encodedJSON.encoded() ?? [])
    }

    /// Appends the length and then the bytes.
    private mutating func appendCounted(_ bytes: [UInt8]) {
        appendInteger(UInt64(bytes.count))
        append(contentsOf: bytes)
    }
}

extension FrameFieldReader {
    fileprivate mutating func range() -> ClosedRange<LogIndex>? {
        guard let first = index(), let last = index(), first > .zero, first <= last else { return nil }
        return first...last
    }

    fileprivate mutating func gaps() -> AuditGaps? {
        guard let count = integer(), count <= AuditGaps.countMax else { return nil }
        var ranges: [ClosedRange<LogIndex>] = []
        for _ in 0..<count {
            guard let range = range() else { return nil }
            ranges.append(range)
        }
        let gaps = AuditGaps(ranges)
        // Only the normalized form of a list is accepted.
        return gaps.ranges == ranges ? gaps : nil
    }

    fileprivate mutating func page() -> AuditRun? {
        guard let base = index(), let term = term(), let chain = bytes(AppliedDigest.hashBytes) else { return nil }
        guard let count = integer(), count <= AuditMessage.pageEntriesMax,
            count <= LogIndex.max.rawValue - base.rawValue
        else { return nil }
        var records: [AuditRecord] = []
        for offset in 0..<count {
            guard let record = record(at: LogIndex(base.rawValue + offset + 1)) else { return nil }
            records.append(record)
        }
        return AuditRun(base: LogPosition(term: term, index: base), baseChain: chain, records: records)
    }

    private mutating func record(at index: LogIndex) -> AuditRecord? {
        guard let term = term(), let kind = byte().flatMap(EntryKind.init), let payload = counted(),
            let chain = bytes(AppliedDigest.hashBytes), let outcome = counted()
        else { return nil }
        return AuditRecord(
            entry: Entry(index: index, term: term, kind: kind, payload: payload), chain: chain,
            outcome: try? CommandOutcome(encodedJSON: JSON(parsing: outcome)))
    }

    private mutating func term() -> Term? {
        guard let value = integer(), value <= Term.max.rawValue else { return nil }
        return Term(value)
    }

    private mutating func counted() -> [UInt8]? {
        guard let count = integer().flatMap(Int.init(exactly:)) else { return nil }
        return bytes(count)
    }
}
