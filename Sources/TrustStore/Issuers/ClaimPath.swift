package import JOSE

/// The path of a claim in a token, such as `repository`, or `kubernetes.io/serviceaccount/name` for a nested claim.
///
/// `/` separates the levels. A URL (`https://example.com/groups`) is treated as a single name, because that is almost
/// always the intent. Any other `/` in a name is written as `~1`, and `~` as `~0` (RFC 6901 §3).
package struct ClaimPath: Sendable, Hashable {
    package static let bytesMax = 256
    private static let depthMax = 8

    private let names: [String]

    /// Returns nil if the string is not a valid path.
    package init?(_ text: String) {
        guard !text.isEmpty, text.utf8.count <= Self.bytesMax else { return nil }
        let hasControlCharacter = text.utf8.contains { $0 < 0x20 || $0 == 0x7F }
        guard !hasControlCharacter else { return nil }
        guard !text.contains("://") else {
            names = [text]
            return
        }
        names = text.split(separator: "/", omittingEmptySubsequences: false).map {
            String($0).replacing("~1", with: "/").replacing("~0", with: "~")
        }
        guard names.count <= Self.depthMax, !names.contains("") else { return nil }
    }

    private init(names: [String]) { self.names = names }

    /// Returns nil if the claim is missing or the path leads through a value that is not an object. Paths do not
    /// descend into arrays, because two conditions could then be satisfied by different elements.
    package func value(in claims: JSONObject) -> JSON? {
        var value = JSON.object(claims)
        for name in names {
            guard case .object(let object) = value, let next = object[name] else { return nil }
            value = next
        }
        return value
    }

    /// Finds a claim whose name, or the name of an enclosing object, may contain slashes.
    ///
    /// The result of `value(in:)` takes precedence. Otherwise each step takes the shortest name that leads to an
    /// object, without backtracking.
    package static func find(_ text: String, in claims: JSONObject) -> JSON? {
        ClaimPath(text)?.find(text, in: claims)
    }

    /// - Parameter text: The string that this path was parsed from.
    func find(_ text: String, in claims: JSONObject) -> JSON? {
        if let value = value(in: claims) { return value }
        var object = claims
        var rest = Array(text.utf8)[...]
        for _ in 0..<Self.depthMax {
            guard let descent = Self.descend(into: object, along: rest) else {
                return object[String(decoding: rest, as: UTF8.self)]
            }
            object = descent.object
            rest = descent.rest
        }
        return nil
    }

    /// A nested object, and the part of the path that follows its name.
    private struct Descent {
        let object: JSONObject
        let rest: ArraySlice<UInt8>
    }

    /// Finds the shortest prefix of `path` that ends before a slash and names a nested object.
    private static func descend(into object: JSONObject, along path: ArraySlice<UInt8>) -> Descent? {
        for slash in path.indices where path[slash] == UInt8(ascii: "/") {
            let name = String(decoding: path[..<slash], as: UTF8.self)
            if case .object(let inner)? = object[name] { return Descent(object: inner, rest: path[(slash + 1)...]) }
        }
        return nil
    }

    /// All claims that a rule can match on. They are shown to operators who write rules.
    package static func all(in claims: JSONObject) -> [(path: ClaimPath, values: [String])] {
        all(in: claims, below: [])
    }

    private static func all(in object: JSONObject, below names: [String]) -> [(path: ClaimPath, values: [String])] {
        guard names.count < depthMax else { return [] }
        return object.members.flatMap { member in
            let names = names + [member.name]
            if case .object(let inner) = member.value { return all(in: inner, below: names) }
            let values = ClaimPattern.texts(of: member.value)
            return values.isEmpty ? [] : [(ClaimPath(names: names), values)]
        }
    }
}

extension ClaimPath: CustomStringConvertible {
    package var description: String {
        if names.count == 1, names[0].contains("://") { return names[0] }
        return names.map { $0.replacing("~", with: "~0").replacing("/", with: "~1") }.joined(separator: "/")
    }
}
