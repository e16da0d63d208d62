extension CredenceClient {
    /// The value of a claim. You can write one as a literal, such as `["tenant": "blue", "level": 3]`.
    ///
    /// The cases cover all of JSON, and this enumeration will never have others.
    public enum JSONValue: Sendable, Hashable {
        /// The JSON value `null`.
        case null
        /// A Boolean.
        case bool(Bool)
        /// A whole number that fits in 64 bits.
        case integer(Int64)
        /// Any other number.
        case double(Double)
        /// A string.
        case string(String)
        /// An array.
        case array([JSONValue])
        /// An object.
        case object([String: JSONValue])

        /// The string, or nil if the value has another type.
        public var stringValue: String? {
            if case .string(let value) = self { value } else { nil }
        }

        /// The Boolean, or nil if the value has another type.
        public var boolValue: Bool? {
            if case .bool(let value) = self { value } else { nil }
        }

        /// The number, or nil if the value is not a whole number that fits in an `Int`.
        public var intValue: Int? {
            switch self {
            case .integer(let value): Int(exactly: value)
            case .double(let value): Int(exactly: value)
            default: nil
            }
        }

        /// The number, or nil if the value has another type.
        public var doubleValue: Double? {
            switch self {
            case .integer(let value): Double(value)
            case .double(let value): value
            default: nil
            }
        }

        /// The elements, or nil if the value is not an array.
        public var arrayValue: [JSONValue]? {
            if case .array(let value) = self { value } else { nil }
        }

        /// The fields, or nil if the value is not an object.
        public var objectValue: [String: JSONValue]? {
            if case .object(let value) = self { value } else { nil }
        }

        /// The field with this name, or nil if it is missing or the value is not an object.
        public subscript(name: String) -> JSONValue? { objectValue?[name] }

        static func strings(_ values: [String]) -> JSONValue { .array(values.map(JSONValue.string)) }
    }
}

extension CredenceClient.JSONValue: Codable {
    public init(from decoder: any Decoder) throws {
        let container = try decoder.singleValueContainer()
        if container.decodeNil() {
            self = .null
        } else if let value = try? container.decode(String.self) {
            self = .string(value)
        } else if let value = try? container.decode(Bool.self) {
            self = .bool(value)
        } else if let value = try? container.decode(Int64.self) {
            self = .integer(value)
        } else if let value = try? container.decode(Double.self) {
            self = .double(value)
        } else if let value = try? container.decode([Self].self) {
            self = .array(value)
        } else {
            self = .object(try container.decode([String: Self].self))
        }
    }

    public func encode(to encoder: any Encoder) throws {
        var container = encoder.singleValueContainer()
        switch self {
        case .null: try container.encodeNil()
        case .bool(let value): try container.encode(value)
        case .integer(let value): try container.encode(value)
        case .double(let value): try container.encode(value)
        case .string(let value): try container.encode(value)
        case .array(let value): try container.encode(value)
        case .object(let value): try container.encode(value)
        }
    }
}

extension CredenceClient.JSONValue: ExpressibleByBooleanLiteral, ExpressibleByIntegerLiteral, ExpressibleByFloatLiteral,
    ExpressibleByStringInterpolation, ExpressibleByArrayLiteral, ExpressibleByDictionaryLiteral
{
    public init(booleanLiteral value: Bool) { self = .bool(value) }
    public init(integerLiteral value: Int64) { self = .integer(value) }
    public init(floatLiteral value: Double) { self = .double(value) }
    public init(stringLiteral value: String) { self = .string(value) }
    public init(arrayLiteral elements: Self...) { self = .array(elements) }
    public init(dictionaryLiteral elements: (String, Self)...) { self = .object(Dictionary(elements) { $1 }) }
}
