package import JOSE
internal import Notation
internal import TrustStore

/// One page of an export: the working API keys as entries that `APIKeyEntry` reads, and counts of the other tokens.
package struct APIKeyExport: Sendable {
    /// The last token that a page has examined. It stays valid when that token is deleted.
    package struct Cursor: Sendable {
        let createdAt: Int64
        let id: String

        package var text: String { "\(createdAt).\(id)" }
    }

    /// The number of stored tokens that one page examines.
    package static let tokensMax: Int = 5_000

    /// One entry for each valid secret. A key has several during the overlap of a rotation.
    package private(set) var entries: [JSON] = []
    package private(set) var keyCount: Int64 = 0
    /// The API keys that do not work now.
    package private(set) var leftOut: [TokenStatus: Int64] = [:]
    /// JWTs have no hash that another system could check.
    package private(set) var jwtCount: Int64 = 0
    /// Nil on the last page.
    package private(set) var next: Cursor?

    package init(after cursor: Cursor?, in view: TokenView, at now: Int64, tokensMax: Int = tokensMax) {
        let tokens: AnySequence<NamedTokenRecord> =
            cursor.map { view.state.tokensByCreation(afterID: $0.id, createdAt: $0.createdAt) }
            ?? view.state.tokensByCreation()
        var examined: Int = 0
        for token in tokens {
            add(token, in: view, at: now)
            examined += 1
            guard examined == tokensMax else { continue }
            next = Cursor(createdAt: token.createdAt, id: token.id)
            break
        }
    }

    private mutating func add(_ token: NamedTokenRecord, in view: TokenView, at now: Int64) {
        guard let key: StoredAPIKey = token.apiKey else {
            jwtCount += 1
            return
        }
        let status = TokenStatus(of: token, in: view, at: now)
        guard status == .active else {
            leftOut[status, default: 0] += 1
            return
        }
        keyCount += 1
        var current: JSONObject = Self.entry(
            of: token, hash: key.hash, lastFour: key.lastFour, expiresAt: token.expiresAt)
        var replaced: [JSONObject] = token.previousSecrets(at: now).map {
            Self.entry(of: token, hash: $0.hash, lastFour: $0.lastFour, expiresAt: $0.expiresAt)
        }
        // The previous release rejects this field.
        if current["rotated_from"] != nil, view.state.supports(.endedCredentials) {
            current["overlaps"] = .array(replaced.map(APIKeyEntry.overlap))
        }
        for position in replaced.indices { replaced[position]["replaced"] = true }
        entries += ([current] + replaced).map(JSON.object)
    }

    private static func entry(of token: NamedTokenRecord, hash: APIKeyHash, lastFour: String?, expiresAt: Int64)
        -> JSONObject
    {
        // Only the imported secret, from which the ID follows, can have a SHA-512 hash. Rotations use SHA-256.
        let isSHA512: Bool = token.apiKey?.isSHA512 == true && hash.tokenID == token.id
        var entry = JSONObject()
        entry[isSHA512 ? "sha512_prefix" : "sha256"] = .string(hash.hexadecimal)
        entry["subject"] = .string(token.subject)
        // An edit can make the secret the key's name. An export must not reveal it, and an import would reject it.
        let isNameSecret: Bool = token.apiKey.map { APIKeyEntry.isKey(token.name, of: $0) } ?? false
        if !isNameSecret { entry["name"] = .string(token.name) }
        entry["scopes"] = .strings(token.scopes)
        entry["audience"] = .strings(token.audiences ?? [])
        if expiresAt != StoredAPIKey.neverExpiresAt { entry["expires_at"] = .string(RFC3339.text(expiresAt)) }
        entry["last_four"] = lastFour.map(JSON.string)
        entry["metadata"] = token.apiKey?.metadata.flatMap { try? JSON(trusting: $0) }
        if hash.tokenID != token.id { entry["rotated_from"] = .string(token.id) }
        return entry
    }

    /// One line of a JSON Lines file. An import takes doubled backslashes for a database's escaping, so a backslash is
    /// written as `\u005c`.
    package static func line(of entry: JSON) -> String {
        let bytes: [UInt8] = entry.encoded()
        guard bytes.contains(UInt8(ascii: "\\")) else { return String(decoding: bytes, as: UTF8.self) }
        return String(decoding: bytes.replacing(#"\\"#.utf8, with: #"\u005c"#.utf8), as: UTF8.self)
    }
}

extension APIKeyExport.Cursor {
    package init?(_ text: String) {
        let parts: [Substring] = text.split(separator: ".", maxSplits: 1)
        guard parts.count == 2, let createdAt = Int64(parts[0]) else { return nil }
        self.init(createdAt: createdAt, id: String(parts[1]))
    }
}
