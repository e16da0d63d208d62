import Intake
import JOSE

/// One field of an entry in the configuration file.
struct ResourceField: Sendable {
    enum ValueType: Equatable, Sendable {
        case text, boolean, integer
        /// A list of strings whose order has no meaning.
        case texts
        /// A list of strings whose order matters.
        case orderedTexts
        /// A number of seconds, or a duration such as `30d`.
        case seconds
        case choice([String])
        /// One certificate in PEM format.
        case certificate
        /// Any number of certificates in PEM format.
        case certificateBundle
        /// A JWKS, or public keys in PEM format.
        case publicKeys
        /// The conditions of an issuer rule: a map from claim names to patterns.
        case claims
        case rules
        /// Any JSON object.
        case object
    }

    let name: String
    let type: ValueType
    /// The value of a field that the file omits. It is nil for a required field.
    let defaultValue: JSON?
    private(set) var isImmutable: Bool = false
    /// Whether the default can grant more access than another value. A file must then not leave the value empty, as a template does for
    /// an unset variable.
    private(set) var defaultGrantsMore: Bool = false

    static func required(_ name: String, _ type: ValueType) -> ResourceField {
        ResourceField(name: name, type: type, defaultValue: nil)
    }

    static func optional(_ name: String, _ type: ValueType, default value: JSON? = nil) -> ResourceField {
        ResourceField(name: name, type: type, defaultValue: value ?? type.emptyValue)
    }

    var immutable: ResourceField {
        var copy: ResourceField = self
        copy.isImmutable = true
        return copy
    }

    /// A copy with `defaultGrantsMore` set.
    var permissiveByDefault: ResourceField {
        var copy: ResourceField = self
        copy.defaultGrantsMore = true
        return copy
    }

    /// The canonical form of a value from the file or from the API. Two values mean the same if their canonical forms are equal.
    func canonical(_ value: JSON?) -> JSON {
        guard let value, value != .null else { return defaultValue ?? type.emptyValue }
        switch type {
        case .text, .boolean, .integer, .choice, .certificate, .certificateBundle: return value
        case .seconds:
            if value == 0, let defaultValue { return defaultValue }
            return value
        case .texts: return Self.sorted(value)
        case .orderedTexts:
            var seen: Set<[UInt8]> = []
            return .strings(value.texts.filter { seen.insert(Array($0.utf8)).inserted })
        case .publicKeys: return (try? PublicKeyFile(value))?.json ?? value
        case .claims:
            let claims: [JSONObject.Member] = (value.objectValue?.members ?? []).sorted { $0.name < $1.name }
            return .object(JSONObject(uniqueMembers: claims.map { .init(name: $0.name, value: Self.sorted($0.value)) }))
        case .object: return Self.withSortedNames(value)
        case .rules: return .array((value.arrayValue ?? []).map { .object(ResourceKind.ruleFields.canonical($0)) })
        }
    }

    private static func withSortedNames(_ value: JSON) -> JSON {
        if let elements: [JSON] = value.arrayValue { return .array(elements.map(withSortedNames)) }
        guard let object: JSONObject = value.objectValue else { return value }
        let members: [JSONObject.Member] = object.members.map { .init(name: $0.name, value: withSortedNames($0.value)) }
        return .object(JSONObject(uniqueMembers: members.sorted { $0.name < $1.name }))
    }

    /// Compares bytes, as the cluster does. `String` would treat canonically equivalent Unicode strings as duplicates.
    private static func sorted(_ list: JSON) -> JSON {
        let unique: Set<[UInt8]> = Set(list.texts.map { Array($0.utf8) })
        return .strings(unique.sorted { $0.lexicographicallyPrecedes($1) }.map { String(decoding: $0, as: UTF8.self) })
    }
}

extension ResourceField.ValueType {
    fileprivate var emptyValue: JSON {
        switch self {
        case .text, .choice, .certificate, .certificateBundle: ""
        case .boolean: false
        case .integer, .seconds: 0
        case .texts, .orderedTexts, .rules: .array([])
        case .publicKeys, .claims: .null
        case .object: .object([:])
        }
    }
}

extension [ResourceField] {
    /// Every one of these fields in canonical form, and no other field.
    func canonical(_ object: JSON) -> JSONObject {
        JSONObject(map { ($0.name, $0.canonical(object[$0.name])) })
    }
}

extension JSON {
    /// The strings in an array.
    var texts: [String] { arrayValue?.compactMap(\.stringValue) ?? [] }
}
