import HashTreeCollections
package import JOSE

/// Why stored rows are no state of this version.
package enum StateLoadError: Error, Equatable, Sendable {
    case unknownCollection(String)
    case notJSON(collection: StateCollection, key: String, JSONError)
    case malformed(collection: StateCollection, key: String, JSONFieldError)
    /// The row lies under another key than its own.
    case misplaced(collection: StateCollection, key: String)
    case missingMeta
}

extension StateLoadError: CustomStringConvertible {
    package var description: String {
        switch self {
        case .unknownCollection(let name): "the state contains a collection \"\(name)\" that this binary does not support"
        case .notJSON(let collection, let key, let error): "\(collection.rawValue) \"\(key)\": \(error)"
        case .malformed(let collection, let key, let error): "\(collection.rawValue) \"\(key)\": \(error.message)"
        case .misplaced(let collection, let key): "\(collection.rawValue) \"\(key)\" contains a record that belongs to a different key"
        case .missingMeta: "the row that records the last applied entry is missing"
        }
    }
}

/// Builds a state from its rows, one at a time and in any order.
package struct TrustStateLoader {
    private var state = TrustState()
    private var revokedTokens = RevocationTableLoader()
    private var tokens = TokenTableLoader()
    private var rowsCount = 0
    private var hasMeta = false

    package init() {}

    package mutating func add(collection name: String, key: String, value: [UInt8]) throws(StateLoadError) {
        guard let collection = StateCollection(rawValue: name) else { throw .unknownCollection(name) }
        try add(collection, key: key.utf8.span, value: value.span)
    }

    /// - Parameter key: UTF-8, like the value.
    package mutating func add(_ collection: StateCollection, key: Span<UInt8>, value: Span<UInt8>) throws(StateLoadError) {
        rowsCount += 1
        if collection == .revokedTokens, revokedTokens.insert(key: key, value: value) { return }
        let row: APIKeyRow? = collection == .namedTokens ? APIKeyRow(value, key: key) : nil
        if let row, tokens.insert(row) { return }
        let key = String(decoding: key.indices.map { key[$0] }, as: UTF8.self)
        let json: JSON
        do throws(JSONError) { json = try JSON(trusting: value) } catch {
            throw .notJSON(collection: collection, key: key, error)
        }
        let keyFound: String
        do throws(JSONFieldError) { keyFound = try insert(json, row, into: collection) } catch {
            throw .malformed(collection: collection, key: key, error)
        }
        guard keyFound == key else { throw .misplaced(collection: collection, key: key) }
    }

    /// - Returns: the state; the empty one when there were no rows.
    package consuming func finish() throws(StateLoadError) -> TrustState {
        guard hasMeta || rowsCount == 0 else { throw .missingMeta }
        state.revokedTokens = revokedTokens.finish()
        state.namedTokens = try tokens.finish()
        return state
    }

    /// - Returns: the key that the record belongs under.
    private mutating func insert(_ json: JSON, _ row: APIKeyRow?, into collection: StateCollection) throws(JSONFieldError) -> String {
        if collection == .revokedTokens {
            let record = try RevocationRecord(json: json)
            revokedTokens.insert(record)
            return record.rowKey
        }
        if collection == .namedTokens {
            let record = try NamedTokenRecord(json: json)
            tokens.insert(record, from: row)
            return record.id
        }
        guard let type = Registry.rows[collection.rawValue] else { return "" }
        let record = try type.init(json: json)
        // Looked up by place: a part of a number at the end would be read beyond it.
        do throws(CommandRefusal) {
            try (record as? RevokedSerialsRecord)?.checkWhole()
            try (record as? RevokedSerialsAmendment)?.toggled.checkWhole()
        } catch {
            throw JSONFieldError(field: "serials", "must contain only complete serial numbers")
        }
        record.put(into: &state)
        if collection == .meta { hasMeta = true }
        return record.rowKey
    }
}

extension TrustState {
    /// The state whose rows these are; see `TrustStateLoader`.
    package static func load(
        _ rows: some Sequence<(collection: String, key: String, value: [UInt8])>
    ) throws(StateLoadError) -> TrustState {
        var loader = TrustStateLoader()
        for row in rows { try loader.add(collection: row.collection, key: row.key, value: row.value) }
        // A copy would keep all that waits in the loader until the table is made.
        return try (consume loader).finish()
    }
}
