import Crypto
import Raft

/// Entries that were appended in one go, as the journal holds them.
///
/// Its bytes are big-endian numbers of 64 bits: magic, length, `markSequence`, `term`, the first index; then `chain`; for each entry
/// its term, kind and length, and its payload; and a SHA-256 of all that.
struct JournalRecord: Equatable {
    /// Of the ack mark that it goes on from. A later mark makes it void.
    let markSequence: UInt64
    /// The member's, when it acknowledged.
    let term: Term
    /// At least one, without a gap.
    let entries: [Entry]
    /// At the last of them.
    let chain: [UInt8]

    /// No UTF-8 has its first byte, so nothing that a caller puts into a command can pass for a record.
    private static let magic: UInt64 = 0xff43_5245_444a_4e31  // 0xff, "CREDJN1"
    private static let headBytes = 5 * 8 + LogChain.byteCount
    private static let entryHeadBytes = 3 * 8

    /// What the mark would say had it been written.
    var mark: AckMark { AckMark(position: entries.last?.position ?? .zero, term: term) }

    var byteCount: Int {
        entries.reduce(Self.headBytes + SHA256.byteCount) { $0 + Self.entryHeadBytes + $1.payload.count }
    }

    func encode(into bytes: inout [UInt8]) {
        func write(_ number: UInt64) {
            unsafe withUnsafeBytes(of: number.bigEndian) { unsafe bytes.append(contentsOf: $0) }
        }
        let start = bytes.count
        for number in [Self.magic, UInt64(byteCount), markSequence, term.rawValue, entries.first?.index.rawValue ?? 0] {
            write(number)
        }
        bytes += chain
        for entry in entries {
            write(entry.term.rawValue)
            write(UInt64(entry.kind.rawValue))
            write(UInt64(entry.payload.count))
            bytes += entry.payload
        }
        var hash = SHA256Stream()
        hash.update(bytes[start...])
        bytes += hash.finalize()
    }

    /// Those that a log lacks which ends at `tail`; nil unless they go on from there.
    func entries(after tail: LogTail) -> [Entry]? {
        let missing = entries.drop { $0.index <= tail.position.index }
        return missing.reduce(tail.chain) { LogChain.link($1, after: $0) } == chain ? Array(missing) : nil
    }
}

extension JournalRecord {
    /// Magic and length.
    static let announcementBytes = 2 * 8

    /// Nil unless a record may begin with these bytes.
    static func length(announcedBy bytes: ArraySlice<UInt8>) -> Int? {
        var rest = bytes
        guard rest.takeNumber() == magic, let length = rest.takeNumber(atMost: UInt64(Int32.max)),
            length > headBytes + SHA256.byteCount
        else { return nil }
        return Int(length)
    }

    /// Nil unless these are exactly one whole record.
    init?(decoding bytes: [UInt8]) {
        let body = bytes.dropLast(SHA256.byteCount)
        guard Self.length(announcedBy: body) == bytes.count,
            SHA256.hash(body).elementsEqual(bytes.suffix(SHA256.byteCount))
        else { return nil }
        var rest = body.dropFirst(Self.announcementBytes)
        guard let markSequence = rest.takeNumber(), let term = rest.takeNumber(atMost: Term.max.rawValue),
            let first = rest.takeNumber(atMost: LogIndex.max.rawValue - UInt64(bytes.count)),
            let chain = rest.take(LogChain.byteCount)
        else { return nil }
        var entries: [Entry] = []
        while !rest.isEmpty {
            guard let entry = rest.takeEntry(at: LogIndex(first + UInt64(entries.count))) else { return nil }
            entries.append(entry)
        }
        self.init(markSequence: markSequence, term: Term(term), entries: entries, chain: Array(chain))
    }
}

extension ArraySlice<UInt8> {
    fileprivate mutating func take(_ length: Int) -> ArraySlice<UInt8>? {
        guard length <= count else { return nil }
        defer { self = dropFirst(length) }
        return prefix(length)
    }

    fileprivate mutating func takeNumber(atMost limit: UInt64 = .max) -> UInt64? {
        guard let number = take(8)?.reduce(UInt64(0), { $0 << 8 | UInt64($1) }), number <= limit else { return nil }
        return number
    }

    fileprivate mutating func takeEntry(at index: LogIndex) -> Entry? {
        guard let term = takeNumber(atMost: Term.max.rawValue), let code = takeNumber(atMost: 0xff),
            let kind = EntryKind(rawValue: UInt8(code)), let length = takeNumber(atMost: UInt64(count)),
            let payload = take(Int(length))
        else { return nil }
        return Entry(index: index, term: Term(term), kind: kind, payload: Array(payload))
    }
}
