import JOSE

/// The parser reads an integer beyond `Int64` as a `Double`, so a service would receive another number.
enum RoundedIntegers {
    /// A `Double` keeps 15 to 17 digits. A number with fewer, such as 1e20, lost nothing.
    private static let digitsMin: Int = 15

    /// The predicate of a sentence about `value`, or nil if it has no such integer.
    static func flaw(in value: JSON) -> String? {
        guard hasRoundedInteger(value) else { return nil }
        return "has an integer that exceeds 64 bits with a sign, and would be rounded; send it as a string"
    }

    private static func hasRoundedInteger(_ value: JSON) -> Bool {
        switch value {
        case .array(let elements): elements.contains(where: hasRoundedInteger)
        case .object(let object): object.members.contains { hasRoundedInteger($0.value) }
        case .double(let number) where number.magnitude >= Double(Int64.max):
            number.description.prefix { $0 != "e" }.count(where: \.isNumber) >= digitsMin
        default: false
        }
    }
}
