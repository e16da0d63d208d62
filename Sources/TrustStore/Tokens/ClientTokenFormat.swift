package import JOSE

/// The `typ` header of the tokens that an OAuth client gets by default.
package enum ClientTokenType: String, Sendable, CaseIterable, FieldValue {
    case accessToken = "at+jwt"
    case jwt = "JWT"

    package var unlessDefault: ClientTokenType? { self == .accessToken ? nil : self }
}

/// The claims that an administrator has fixed for the tokens of an OAuth client.
///
/// They are stored as JSON text, so that the bytes of a row do not depend on how a member formats numbers.
package struct ClientClaims: Sendable, Equatable {
    /// A third of the payload of the largest token.
    package static let bytesMax: Int = 2_048
    /// Responses contain the claims, and must stay within the depth that the JSON parser accepts.
    package static let depthMax: Int = 8

    package let object: JSONObject
    private let text: String

    package init(_ object: JSONObject) { self.init(object, text: JSON.object(object).encodedString) }

    private init(_ object: JSONObject, text: String) {
        self.object = object
        self.text = text
    }

    package var unlessEmpty: ClientClaims? { object.isEmpty ? nil : self }

    /// Whether a token's claim is one of these. A number may have another form after it has been parsed from a token.
    package func contains(_ claim: JSONObject.Member) -> Bool {
        guard let value: JSON = object[claim.name] else { return false }
        return value == claim.value || value.encodedString == claim.value.encodedString
    }

    /// The limit that the claims exceed, as the predicate of a sentence.
    package var exceededLimit: String? {
        if text.utf8.count > Self.bytesMax { return "must be at most \(Self.bytesMax) bytes of JSON" }
        if Self.depth(of: .object(object)) > Self.depthMax { return "must have at most \(Self.depthMax) levels" }
        return nil
    }

    private static func depth(of value: JSON) -> Int {
        guard let children: [JSON] = value.arrayValue ?? value.objectValue?.members.map(\.value) else { return 0 }
        return 1 + (children.map(depth).max() ?? 0)
    }
}

extension ClientClaims: FieldValue {
    var stored: JSON? { .string(text) }

    static func read(_ name: String, max: Int?, from reader: inout JSONObjectReader) throws(JSONFieldError) -> Self {
        let text: String = try reader.string(name)
        guard let object = try? JSON(parsing: text).objectValue else {
            throw reader.error(name, "must be the text of a JSON object")
        }
        return ClientClaims(object, text: text)
    }
}

extension Rule<ClientClaims> {
    static var clientClaims: Self {
        Self { (claims, field) throws(CommandRefusal) in
            if let limit: String = claims.exceededLimit { throw .invalid(field, limit) }
        }
    }
}
