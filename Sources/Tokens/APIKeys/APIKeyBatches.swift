package import JOSE
package import TrustStore

/// The checked entries of an import, which are sent in the order of their IDs.
///
/// Members store tokens by ID. In any other order, almost every key would make them rewrite a database page.
/// The entries of one key are always in the same batch, because the member stores them as one record.
package struct APIKeyBatches: Sendable {
    private struct Entry {
        /// The first eight bytes of the key's ID as a number.
        let order: UInt64
        let hash: APIKeyHash
        /// The line of the file.
        let line: UInt32
        /// The position in `blocks` of the block that has the entry's JSON.
        let block: UInt32
        /// The position of the JSON within that block.
        let range: Range<Int32>

        func isSentBefore(_ other: Entry) -> Bool { (order, line) < (other.order, other.line) }
    }

    private static let previewCount: Int = 5
    private static let blockBytes: Int = 1 << 20

    /// The encoded entries, which take a fraction of the memory of their JSON values.
    private var blocks: [[UInt8]] = []
    private var entries: [Entry] = []
    private var sentCount: Int = 0
    /// The first keys in the order of the file.
    package private(set) var preview: [ImportAPIKeys.Key] = []
    /// Whether a scope contains an asterisk. Other systems treat it as a wildcard.
    package private(set) var hasWildcard: Bool = false
    package private(set) var countWithoutScopes: Int = 0
    /// The first line with a backslash that the exporting program may have added.
    package internal(set) var possiblyEscapedLine: Int?
    /// The first line with a replacement character in its subject or audience.
    package internal(set) var possiblyDamagedLine: Int?
    /// The first line whose expiry exceeds the limit. That is an error unless the cluster already stores the key.
    package internal(set) var excessiveLifetime: APIKeyFile.Flaw?
    /// Whether an entry belongs to a rotated key. The member can reject those because of other entries.
    package private(set) var hasRotatedKeys: Bool = false

    package var count: Int { entries.count }

    mutating func add(_ key: ImportAPIKeys.Key, keyID: String, encoded: [UInt8], line: Int) {
        // Before the first block exists, there are no free bytes.
        let freeByteCount: Int = Self.blockBytes - (blocks.last?.count ?? Self.blockBytes)
        if encoded.count > freeByteCount {
            blocks.append([])
            blocks[blocks.count - 1].reserveCapacity(Self.blockBytes)
        }
        let block: Int = blocks.count - 1
        let start = Int32(blocks[block].count)
        blocks[block] += encoded
        entries.append(
            Entry(
                order: Self.order(ofID: keyID), hash: key.hash, line: UInt32(clamping: line), block: UInt32(block),
                range: start..<start + Int32(encoded.count)))
        if preview.count < Self.previewCount { preview.append(key) }
        hasWildcard = hasWildcard || key.scopes.contains { $0.utf8.contains(UInt8(ascii: "*")) }
        if keyID != key.id { hasRotatedKeys = true }
        if key.scopes.isEmpty { countWithoutScopes += 1 }
    }

    private static func order(ofID id: String) -> UInt64 { id.utf8.prefix(8).reduce(0) { $0 << 8 | UInt64($1) } }

    /// Those of the IDs that belong neither to a key nor to a secret in the file.
    package func lacking(among ids: [String]) -> [String] {
        guard !ids.isEmpty else { return [] }
        let present = Set(entries.flatMap { [$0.order, Self.order(ofID: $0.hash.tokenID)] })
        return ids.filter { !present.contains(Self.order(ofID: $0)) }
    }

    /// Puts the entries in the order in which they are sent. Throws if two of them have the same hash.
    mutating func sort() throws(APIKeyFile.Flaw) {
        var lines: [APIKeyHash: UInt32] = Dictionary(minimumCapacity: entries.count)
        for entry in entries {
            guard let earlier: UInt32 = lines.updateValue(entry.line, forKey: entry.hash) else { continue }
            throw APIKeyFile.Flaw(line: Int(entry.line), message: "the hash is the same as on line \(earlier)")
        }
        let lastKey: UInt64? = entries.last?.order
        entries.sort { $0.isSentBefore($1) }
        guard hasRotatedKeys else { return }
        // If the file is one part of an export, the next part may continue its last key. A member allows that only for
        // the last key of a request.
        let entriesOfLastKey: [Entry] = entries.filter { $0.order == lastKey }
        entries.removeAll { $0.order == lastKey }
        entries += entriesOfLastKey
    }

    /// The line of the file that has the hash of this key.
    package func line(ofKey key: String) -> Int? {
        let sha256 = APIKeyHash(ofKey: key.utf8.span)
        let sha512: APIKeyHash? = APIKeyHash(sha512Of: key.utf8.span)
        return entries.first { $0.hash == sha256 || $0.hash == sha512 }.map { Int($0.line) }
    }

    /// Takes the entries for the next request. The result is empty when all have been taken. The last key of a batch
    /// can take it beyond both limits.
    package mutating func next(countMax: Int, bytesMax: Int) -> [JSON] {
        var batch: [JSON] = []
        var byteCount: Int = 0
        var lastOrder: UInt64?
        for entry in entries[sentCount...] {
            let hasRoom: Bool = batch.count < countMax && byteCount < bytesMax
            guard hasRoom || entry.order == lastOrder else { break }
            lastOrder = entry.order
            batch.append(json(of: entry))
            // One more byte counts for the comma between entries.
            byteCount += entry.range.count + 1
        }
        sentCount += batch.count
        return batch
    }

    private func json(of entry: Entry) -> JSON {
        let block: [UInt8] = blocks[Int(entry.block)]
        let range: Range<Int> = Int(entry.range.lowerBound)..<Int(entry.range.upperBound)
        // The encoder wrote these bytes. If they did not parse, the member would reject the null.
        return (try? JSON(trusting: block.span.extracting(range))) ?? .null
    }
}
