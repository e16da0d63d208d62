internal import Intake
package import JOSE
internal import Notation
package import TrustStore

/// Reads one key of an import. A line of a JSON Lines file and an element of the request have the same fields.
///
/// No error repeats a value, because a misplaced one could be a key.
package enum APIKeyEntry {
    package static let fieldNames: [String] = [
        "sha256", "subject", "name", "scopes", "audience", "expires_at", "last_four", "metadata",
    ]

    /// - Parameter secondsMax: the setting `api_key_seconds_max`.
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
        let hash: APIKeyHash = try hash(try reader.string("sha256"))
        let secret = StoredAPIKey(
            hash: hash, prefix: nil, lastFour: try lastFour(&reader), metadata: try metadata(&reader))
        let name: String = request.name ?? request.subject
        for (field, text) in [("name", name), ("subject", request.subject)] where isKey(text, of: hash) {
            throw JSONFieldError(field: field, "is the key itself, which must not be stored")
        }
        return ImportAPIKeys.Key(
            secret, name: name, subject: request.subject, scopes: request.scopes, audiences: request.audiences,
            expiresAt: try expiry(reader.optionalValue("expires_at"), secondsMax: secondsMax, now: now))
    }

    /// PostgreSQL writes a `bytea` value as `\x` and hexadecimal digits.
    private static func hash(_ text: String) throws(JSONFieldError) -> APIKeyHash {
        let digits: String =
            text.hasPrefix("\\x") || text.utf8.count == 66 && text.hasPrefix("0x") ? String(text.dropFirst(2)) : text
        let bytes: [UInt8] =
            switch digits.utf8.count {
            case 64: Hex.decode(digits.lowercased()) ?? []
            case 43: Base64URL.decode(digits) ?? Base64.decode(digits + "=") ?? []
            case 44: Base64.decode(digits) ?? Base64URL.decode(String(digits.prefix { $0 != "=" })) ?? []
            default: []
            }
        guard let hash = APIKeyHash(bytes.span) else {
            throw JSONFieldError(field: "sha256", "must be the SHA-256 hash of the key, in hexadecimal or base64")
        }
        return hash
    }

    private static func isKey(_ text: String, of hash: APIKeyHash) -> Bool {
        text.utf8.count >= 16 && APIKeyHash(ofKey: text.utf8.span) == hash
    }

    private static func lastFour(_ reader: inout JSONObjectReader) throws(JSONFieldError) -> String? {
        guard let text: String = try reader.optionalString("last_four") else { return nil }
        guard (1...4).contains(text.utf8.count), text.utf8.allSatisfy({ (0x21...0x7E).contains($0) }) else {
            throw JSONFieldError(field: "last_four", "must be the last four characters of the key")
        }
        return text
    }

    private static func metadata(_ reader: inout JSONObjectReader) throws(JSONFieldError) -> [UInt8]? {
        guard let value: JSON = reader.optionalValue("metadata") else { return nil }
        guard let object: JSONObject = value.objectValue else {
            throw JSONFieldError(field: "metadata", "must be a JSON object")
        }
        return try APIKeyMinter.encoded(object)
    }

    private static func expiry(_ value: JSON?, secondsMax: Int64, now: Int64) throws(JSONFieldError) -> Int64 {
        guard let value, value != "infinity" else {
            return secondsMax > 0 ? now + secondsMax : StoredAPIKey.neverExpiresAt
        }
        let end: Int64 = try time(value.stringValue ?? value.integerValue.map { String($0) } ?? "")
        guard secondsMax == 0 || end <= now + secondsMax else {
            throw JSONFieldError(field: "expires_at", "is later than the setting api_key_seconds_max allows")
        }
        return end
    }

    /// A duration is rejected, because a repeated import would read it differently.
    private static func time(_ text: String) throws(JSONFieldError) -> Int64 {
        // PostgreSQL omits the minutes of an offset.
        let hasShortOffset: Bool = text.utf8.count > 18 && text.dropLast(2).last.map { $0 == "+" || $0 == "-" } == true
        let whole: String = hasShortOffset ? text + ":00" : text
        let isAbsolute: Bool = whole.utf8.count >= 10 && whole.utf8.prefix(4).allSatisfy { (0x30...0x39).contains($0) }
        guard isAbsolute, let seconds = try? TimeText.seconds(whole, now: 0, .future).lowerBound,
            (0...RFC3339.secondsMax).contains(seconds)
        else {
            throw JSONFieldError(
                field: "expires_at",
                "must be a date, Unix seconds, or a time with its zone, such as 2027-01-31T12:00:00Z")
        }
        return seconds
    }
}
