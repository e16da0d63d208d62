package import JOSE

/// Parses a private or symmetric JSON Web Key, alone or in a set, as written by Ory Hydra, mkjwk.org and node-jose.
package enum KeySetFile {
    package enum Flaw: Error, Equatable, Sendable {
        case notJSON
        case none
        /// Carries the `kid` of each key.
        case several([String])
    }

    /// - Parameter keyID: Selects one key from a set.
    package static func key(_ json: JSON, keyID: String? = nil) throws(Flaw) -> JSONObject {
        guard case .object(let object) = json else { throw .notJSON }
        guard object["kty"] == nil, let keys = object["keys"]?.arrayValue else { return object }
        // A set may also contain the public keys.
        var candidates: [JSONObject] = keys.compactMap(\.objectValue).filter(isPrivateOrSymmetric)
        if let keyID {
            candidates = candidates.filter { $0["kid"]?.stringValue == keyID }
        }
        guard let key = candidates.first else { throw .none }
        guard candidates.count == 1 else { throw .several(candidates.map { $0["kid"]?.stringValue ?? "?" }) }
        return key
    }

    package static func key(_ bytes: [UInt8], keyID: String? = nil) throws(Flaw) -> JSONObject {
        guard let json = try? JSON(parsing: PlainText.of(bytes)) else { throw .notJSON }
        return try key(json, keyID: keyID)
    }

    /// A private key has the parameter `d`, and a symmetric key has `k` (RFC 7518 §6).
    private static func isPrivateOrSymmetric(_ key: JSONObject) -> Bool { key["d"] != nil || key["k"] != nil }
}

extension KeySetFile.Flaw: CustomStringConvertible {
    package var description: String {
        switch self {
        case .notJSON: "the data is not a JSON Web Key; expected a JSON object in UTF-8"
        case .none: "the key set contains no matching private or symmetric key"
        case .several(let ids):
            "the key set contains \(ids.count) keys (\(ids.map { String($0.prefix(64)) }.joined(separator: ", "))); select one of them by its kid"
        }
    }
}
