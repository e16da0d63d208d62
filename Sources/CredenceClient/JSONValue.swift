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

        var doubleValue: Double? {
            switch self {
            case .integer(let value): Double(value)
            case .double(let value): value
            default: nil
            }
        }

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
