internal import Intake
package import JOSE
package import TrustStore

/// Reads one key of an import. A line of a JSON Lines file and an element of the request have the same fields.
///
/// No error repeats a value, because a misplaced one could be a key.
package enum APIKeyEntry {
    package static let fieldNames: [String] = [
        "sha256", "sha512", "subject", "name", "scopes", "audience", "expires_at", "last_four", "metadata",
        "sha512_prefix", "replaced", "rotated_from", "overlaps",
    ]
    /// The fields in which the entries of one key's secrets differ. An element of `overlaps` has only these.
    private static let secretFieldNames: [String] = ["sha256", "sha512_prefix", "expires_at", "last_four"]

    /// A shorter name or subject is not checked for being the key itself.
    private static let checkedKeyBytesMin: Int = 16

    /// - Parameter secondsMax: the longest lifetime that the setting `api_key_seconds_max` and the role allow. Zero
    ///   means no limit. It is the default here, and `checkLifetime` enforces it.
    package static func key(_ json: JSON, secondsMax: Int64, now: Int64) throws(JSONFieldError) -> ImportAPIKeys.Key {
        var reader = try JSONObjectReader(json)
        guard json.objectValue?.members.allSatisfy({ fieldNames.contains($0.name) }) == true else {
            throw JSONFieldError(field: "", "must have only these fields: \(fieldNames.joined(separator: ", "))")
        }
        var request = MintRequest(
            subject: try reader.string("subject"), scopes: try reader.optionalStrings("scopes") ?? [])
        request.name = try reader.optionalString("name")
        if let single: String = reader.optionalValue("audience")?.stringValue {
            request.audiences = [single]
        } else {
            request.audiences = try reader.optionalStrings("audience") ?? []
        }
        try request.checkForAPIKey(secondsMax: secondsMax)
        if reader.has("replaced") { _ = try reader.bool("replaced") }
        _ = try reader.optionalString("rotated_from")
        let overlaps: [JSON] = try reader.optionalArray("overlaps", max: StateLimits.previousSecretsMax) ?? []
        guard overlaps.allSatisfy({ $0.objectValue.map(overlap) == $0 && $0["expires_at"] != nil }) else {
            throw JSONFieldError(field: "overlaps", "must be as `credence token export` wrote it")
        }
        let secret: StoredAPIKey = try secret(&reader)
        let name: String = request.name ?? request.subject
        for (field, text) in [("name", name), ("subject", request.subject)] where isKey(text, of: secret) {
            throw JSONFieldError(field: field, "is the key itself, which must not be stored")
        }
        return ImportAPIKeys.Key(
            secret, name: name, subject: request.subject, scopes: request.scopes, audiences: request.audiences,
            expiresAt: try expiry(reader.optionalValue("expires_at"), secondsMax: secondsMax, now: now))
    }

    /// The element of `overlaps` for the entry of a replaced secret.
    static func overlap(of entry: JSONObject) -> JSON {
        .object(JSONObject(entry.members.filter { secretFieldNames.contains($0.name) }.map { ($0.name, $0.value) }))
    }

    /// The entries of the replaced secrets that the entry of a current secret names. Nil if it lacks `overlaps`.
    package static func replacedEntries(namedBy entry: JSON) -> [JSON]? {
        guard var common: JSONObject = entry.objectValue, let overlaps: [JSON] = entry["overlaps"]?.arrayValue else {
            return nil
        }
        for name in secretFieldNames + ["overlaps"] { common[name] = nil }
        common["replaced"] = true
        return overlaps.map { overlap in
            var replaced: JSONObject = common
            for name in secretFieldNames { replaced[name] = overlap[name] }
            return .object(replaced)
        }
    }

    /// Throws if the key would outlive `secondsMax`. A stored key is exempt, because it may be older than the limit.
    package static func checkLifetime(of key: ImportAPIKeys.Key, secondsMax: Int64, now: Int64) throws(JSONFieldError) {
        guard secondsMax > 0, key.expiresAt > now + secondsMax else { return }
        throw JSONFieldError(field: "expires_at", "is later than the role or the setting api_key_seconds_max allows")
    }

    /// The ID of the key to which the entry's secret belongs.
    ///
    /// - Parameter key: the result of reading `entry`.
    package static func keyID(of entry: JSON, _ key: ImportAPIKeys.Key) -> String {
        // Another system's file can have a column of the same name. A rotation never creates a SHA-512 hash.
        guard let id: String = entry["rotated_from"]?.stringValue, !key.secret.isSHA512,
            id.utf8.count == key.id.utf8.count, TokenIDText.isStandard(id)
        else { return key.id }
        return id
    }

    /// Whether an exported entry, whose secret is not stored, belongs to a key that has since been revoked or rotated
    /// again. The cluster forgets the secrets between a key's first and its current ones.
    package static func isOutdated(_ entry: JSON, in state: TrustState) -> Bool {
        guard let id: String = entry["rotated_from"]?.stringValue else { return false }
        if state.revokedTokens.contains(id) { return true }
        // Another cluster stores the first secret under the same ID, as a key that was never rotated.
        guard let stored: StoredAPIKey = state.namedTokens[id]?.apiKey else { return false }
        return stored.hash.tokenID != id
    }

    /// The edit that gives a stored key the values of an entry. A field that the entry omits stays unchanged, and a null
    /// resets it.
    ///
    /// - Parameter key: the result of reading `entry`.
    package static func correction(
        of record: NamedTokenRecord, to key: ImportAPIKeys.Key, from entry: JSON, at now: Int64
    ) -> APIKeyEdit {
        var edit = APIKeyEdit(of: record)
        if !key.subject.hasSameBytes(as: record.subject) { edit.newSubject = key.subject }
        // A name that equals the subject is the default, so it follows the subject.
        let setsName = entry["name"] != nil || record.name == record.subject
        if setsName, !key.name.hasSameBytes(as: record.name) {
            edit.name = key.name
        }
        if entry["scopes"] != nil, Set(key.scopes) != Set(record.scopes) { edit.scopes = key.scopes }
        if Set(key.audiences) != Set(record.audiences ?? []) { edit.audiences = key.audiences }
        if entry["metadata"] != nil, key.secret.metadata != record.apiKey?.metadata {
            edit.metadata = key.secret.metadata ?? []
        }
        // After a rotation, the entry's last four characters belong to an earlier secret.
        if record.apiKey?.hash == key.hash, key.secret.lastFour != record.apiKey?.lastFour {
            edit.lastFour = key.secret.lastFour
        }
        // An export lists every valid secret of a rotated key. The overlap of a rotation in this cluster stays.
        let isImportedSecret: Bool = record.apiKey?.hash == key.hash && record.apiKey?.prefix == nil
        let listsNoOverlap: Bool = key.isRotated && key.secret.previousSecrets.isEmpty
        if isImportedSecret, listsNoOverlap, !record.previousSecrets(at: now).isEmpty { edit.endsOverlap = true }
        // An export omits the expiry of a key that has none. Its new secret must not get the expiry of an earlier one.
        let hasNewSecret: Bool = key.isRotated && record.apiKey?.hashes.contains(key.hash) == false
        let omittedExpiry: JSON? = hasNewSecret ? JSON.null : nil
        if let expiry: JSON = entry["expires_at"] ?? omittedExpiry, key.expiresAt != record.expiresAt {
            // A default lifetime would give another time in each run.
            let namesNoTime = expiry == .null || isInfinity(expiry)
            let hasDefaultLifetime = namesNoTime && key.expiresAt != StoredAPIKey.neverExpiresAt
            if !hasDefaultLifetime { edit.expiresAt = key.expiresAt }
        }
        return edit
    }

    private static func secret(_ reader: inout JSONObjectReader) throws(JSONFieldError) -> StoredAPIKey {
        let given: [String] = ["sha256", "sha512", "sha512_prefix"].filter { reader.has($0) }
        guard given.count <= 1 else { throw JSONFieldError(field: given[1], "cannot be combined with \(given[0])") }
        let field: String = given.first ?? "sha256"
        var secret = StoredAPIKey(
            hash: try hash(&reader, in: field), prefix: nil, lastFour: try lastFour(&reader),
            metadata: try metadata(&reader))
        secret.isSHA512 = field != "sha256"
        return secret
    }

    /// `sha512_prefix` is the first half of a SHA-512 hash, which is all that a cluster stores and can export.
    private static func hash(_ reader: inout JSONObjectReader, in field: String) throws(JSONFieldError) -> APIKeyHash {
        let isSHA512: Bool = field == "sha512"
        let text: String = try reader.string(field)
        guard let (hash, hasSHA512Length) = APIKeyHash.parsing(text) else {
            throw JSONFieldError(
                field: field,
                text.contains("$")
                    ? "is a salted hash, such as bcrypt or PBKDF2, which cannot be imported"
                    : "must be the SHA-\(field.dropFirst("sha".count).prefix(3)) hash of the key, in hexadecimal or base64"
            )
        }
        guard hasSHA512Length == isSHA512 else {
            let otherField: String = isSHA512 ? "sha256" : "sha512"
            throw JSONFieldError(field: field, "has the length of another hash; name the field \(otherField)")
        }
        return hash
    }

    /// Whether the text is one of the key's secrets.
    static func isKey(_ text: String, of secret: StoredAPIKey) -> Bool {
        guard text.utf8.count >= checkedKeyBytesMin else { return false }
        let hashes: [APIKeyHash] = secret.hashes
        if secret.isSHA512, let hash = APIKeyHash(sha512Of: text.utf8.span), hashes.contains(hash) { return true }
        return hashes.contains(APIKeyHash(ofKey: text.utf8.span))
    }

    private static func lastFour(_ reader: inout JSONObjectReader) throws(JSONFieldError) -> String? {
        guard let text: String = try reader.optionalString("last_four") else { return nil }
        let visibleASCII: ClosedRange<UInt8> = 0x21...0x7E
        guard (1...4).contains(text.utf8.count), text.utf8.allSatisfy(visibleASCII.contains) else {
            throw JSONFieldError(field: "last_four", "must be the last four characters of the key")
        }
        return text
    }

    private static func metadata(_ reader: inout JSONObjectReader) throws(JSONFieldError) -> [UInt8]? {
        guard let value: JSON = reader.optionalValue("metadata") else { return nil }
        guard let object: JSONObject = value.objectValue else {
            throw JSONFieldError(field: "metadata", "must be a JSON object")
        }
        return try APIKeyMetadata.encoded(object)
    }

    /// PostgreSQL writes `infinity` for a timestamp, and `Infinity` for its Unix time.
    private static func isInfinity(_ value: JSON) -> Bool { value == "infinity" || value == "Infinity" }

    /// An entry without an expiry gets the longest lifetime that is allowed. If there is no limit, it never expires.
    private static func expiry(_ value: JSON?, secondsMax: Int64, now: Int64) throws(JSONFieldError) -> Int64 {
        guard let value, !isInfinity(value) else {
            return secondsMax > 0 ? now + secondsMax : StoredAPIKey.neverExpiresAt
        }
        guard let end: Int64 = try? TimeText.absoluteSeconds(value) else {
            throw JSONFieldError(field: "expires_at", TimeText.absoluteRule + "; leave it empty for no expiry")
        }
        return end
    }
}
