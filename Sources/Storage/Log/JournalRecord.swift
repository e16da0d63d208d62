import Crypto
import Raft

/// The journal's record of entries that were appended together.
///
/// The encoding starts with five big-endian 64-bit numbers: magic, length, `markSequence`, `term` and the first index.
/// They are followed by `chain`, then each entry's term, kind, length and payload, and finally a SHA-256 of all
/// preceding bytes.
struct JournalRecord: Equatable {
    /// The sequence number of the ack mark that this record continues from. A later mark invalidates the record.
    let markSequence: UInt64
    /// The member's term when it acknowledged the entries.
    let term: Term
    /// One or more consecutive entries.
    let entries: [Entry]
    /// The chain hash at the last entry.
    let chain: [UInt8]

    /// The first byte never occurs in UTF-8, so data that a caller puts in a command cannot be mistaken for a record.
    private static let magic: UInt64 = 0xff43_5245_444a_4e31  // 0xff, "CREDJN1"
    private static let headBytes = 5 * 8 + LogChain.byteCount
    private static let entryHeadBytes = 3 * 8

    /// The ack mark that would have been written for these entries.
    var mark: AckMark { AckMark(position: entries.last?.position ?? .zero, term: term) }

    var byteCount: Int {
        entries.reduce(Self.headBytes + SHA256.byteCount) { $0 + Self.entryHeadBytes + $1.payload.count }
    }

    func encode(into bytes: inout [UInt8]) {
        func write(_ number: UInt64) {
            unsafe withUnsafeBytes(of: number.bigEndian) { unsafe bytes.append(contentsOf: $0) }
        }
        let start = bytes.count
        write(Self.magic)
        write(UInt64(byteCount))
        write(markSequence)
        write(term.rawValue)
        write(entries.first?.index.rawValue ?? 0)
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

    /// Returns the entries after `tail`, or nil if they do not continue its chain.
    func entries(after tail: LogTail) -> [Entry]? {
        let missing = entries.drop { $0.index <= tail.position.index }
        var expectedChain: [UInt8] = tail.chain
        for entry in missing { expectedChain = LogChain.link(entry, after: expectedChain) }
        guard expectedChain == chain else { return nil }
        return Array(missing)
    }
}

extension JournalRecord {
    /// The size of the magic and length fields.
    static let announcementBytes = 2 * 8

    /// Returns the record's length, or nil if the bytes cannot be the start of a record.
    static func length(announcedBy bytes: ArraySlice<UInt8>) -> Int? {
        var rest = bytes
        guard rest.takeNumber() == magic, let length = rest.takeNumber(atMost: UInt64(Int32.max)),
            length > headBytes + SHA256.byteCount
        else { return nil }
        return Int(length)
    }

    /// Returns nil unless the bytes are exactly one intact record.
    init?(decoding bytes: [UInt8]) {
        let body = bytes.dropLast(SHA256.byteCount)
        guard Self.length(announcedBy: body) == bytes.count,
            SHA256.hash(body).elementsEqual(bytes.suffix(SHA256.byteCount))
        else { return nil }
        var rest = body.dropFirst(Self.announcementBytes)
        // A record has fewer entries than bytes, so this limit keeps every entry's index valid.
        let firstIndexMax: UInt64 = LogIndex.max.rawValue - UInt64(bytes.count)
        guard let markSequence = rest.takeNumber(),
            let term = rest.takeNumber(atMost: Term.max.rawValue),
            let first = rest.takeNumber(atMost: firstIndexMax),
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
        guard let bigEndian = take(8) else { return nil }
        let number: UInt64 = bigEndian.reduce(0) { $0 << 8 | UInt64($1) }
        return number <= limit ? number : nil
    }

    fileprivate mutating func takeEntry(at index: LogIndex) -> Entry? {
        guard let term = takeNumber(atMost: Term.max.rawValue),
            let kindCode = takeNumber(atMost: UInt64(UInt8.max)),
            let kind = EntryKind(rawValue: UInt8(kindCode)),
            let length = takeNumber(atMost: UInt64(count)),
            let payload = take(Int(length))
        else { return nil }
        return Entry(index: index, term: Term(term), kind: kind, payload: Array(payload))
    }
}
