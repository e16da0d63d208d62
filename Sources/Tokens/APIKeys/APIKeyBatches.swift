package import JOSE

/// The checked entries of an import, which are sent in the order of their IDs.
///
/// Members store tokens by ID. In any other order, almost every key would make them rewrite a database page.
package struct APIKeyBatches: Sendable {
    /// The encoded entries, which take a fraction of the memory of their JSON values.
    private var bytes: [UInt8] = []
    private var entries: [(id: String, range: Range<Int>)] = []
    private var sentCount: Int = 0

    package var count: Int { entries.count }

    mutating func add(_ entry: JSON, id: String) {
        let start: Int = bytes.count
        entry.encode(into: &bytes)
        entries.append((id, start..<bytes.count))
    }

    mutating func sort() { entries.sort { $0.id < $1.id } }

    /// The entries for the next request. The result is empty when all have been taken.
    package mutating func next(countMax: Int, bytesMax: Int) -> [JSON] {
        var batch: [JSON] = []
        var byteCount: Int = 0
        for entry in entries[sentCount...].prefix(countMax) where byteCount < bytesMax {
            // The encoder wrote these bytes. If they did not parse, the member would reject the null.
            batch.append((try? JSON(trusting: bytes.span.extracting(entry.range))) ?? .null)
            byteCount += entry.range.count + 1
        }
        sentCount += batch.count
        return batch
    }
}
