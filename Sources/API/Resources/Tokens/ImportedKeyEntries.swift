import JOSE
import Tokens
import TrustStore

/// The entries of an import request that belong to one API key. An export has one for each valid secret.
struct ImportedKeyEntries: Sendable {
    struct Entry: Sendable {
        /// The position in the request, starting at 1.
        let number: Int
        let json: JSON
        var key: ImportAPIKeys.Key

        var isReplaced: Bool { json["replaced"] == true }

        func problem(_ message: String) -> Problem { .badRequest("key \(number): \(message); nothing was imported") }
    }

    let id: String
    private(set) var current: Entry?
    private(set) var replaced: [Entry] = []
    /// The number of replaced entries that the current one does not name. They come from an older export.
    private(set) var endedCount: Int = 0

    /// Reads the entries of a request, and groups them by key in the order of their first entries.
    static func all(in values: [JSON], secondsMax: Int64, now: Int64) throws(Problem) -> [ImportedKeyEntries] {
        var groups: [ImportedKeyEntries] = []
        var positions: [String: Int] = [:]
        func read(_ json: JSON, number: Int) throws(Problem) -> Entry {
            do throws(JSONFieldError) {
                return Entry(
                    number: number, json: json, key: try APIKeyEntry.key(json, secondsMax: secondsMax, now: now))
            } catch {
                throw .badRequest("key \(number): \(error.message); nothing was imported")
            }
        }
        for (offset, json) in values.enumerated() {
            let entry: Entry = try read(json, number: offset + 1)
            let key: ImportAPIKeys.Key = entry.key
            let id: String = APIKeyEntry.keyID(of: json, key)
            var position: Int = positions[id] ?? groups.count
            // An entry that the request repeats is counted again.
            if position < groups.count, groups[position].hasSecret(key.hash) { position = groups.count }
            if position == groups.count { groups.append(ImportedKeyEntries(id: id)) }
            positions[id] = position
            try groups[position].add(entry)
        }
        for position in groups.indices {
            guard let current: Entry = groups[position].current,
                let named: [JSON] = APIKeyEntry.replacedEntries(namedBy: current.json)
            else { continue }
            groups[position].keepOnly(
                try named.map { (json) throws(Problem) in try read(json, number: current.number) })
        }
        return groups
    }

    private mutating func keepOnly(_ named: [Entry]) {
        endedCount = replaced.count { entry in !named.contains { $0.key.hash == entry.key.hash } }
        replaced = named
    }

    /// The entry of the current secret, whose key has the ID and the replaced secrets. Nil without such an entry.
    var joined: Entry? {
        guard var entry: Entry = current else { return nil }
        if id != entry.key.id { entry.key = entry.key.rotated(id: id, replacing: replaced.map(\.key)) }
        return entry
    }

    /// Without the current secret, the one with the longest overlap takes its place. Nil without replaced secrets.
    var joinedWithoutCurrent: Entry? {
        guard var entry: Entry = replaced.max(by: { $0.key.expiresAt < $1.key.expiresAt }) else { return nil }
        let others: [ImportAPIKeys.Key] = replaced.map(\.key).filter { $0.hash != entry.key.hash }
        entry.key = entry.key.rotated(id: id, replacing: others).awaitingCurrentSecret
        return entry
    }

    private func hasSecret(_ hash: APIKeyHash) -> Bool {
        current?.key.hash == hash || replaced.contains { $0.key.hash == hash }
    }

    private mutating func add(_ entry: Entry) throws(Problem) {
        if entry.isReplaced {
            replaced.append(entry)
        } else {
            guard current == nil else { throw mixedExports(at: entry) }
            current = entry
        }
        // The first secret is current only until the first rotation.
        if !replaced.isEmpty, current?.key.id == id { throw mixedExports(at: entry) }
        guard replaced.count <= StateLimits.previousSecretsMax else {
            throw entry.problem("the key \(id) has more than \(StateLimits.previousSecretsMax) replaced secrets")
        }
    }

    private func mixedExports(at entry: Entry) -> Problem {
        entry.problem("the entries of the key \(id) come from different exports; import only the latest export")
    }
}
