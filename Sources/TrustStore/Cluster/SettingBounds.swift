import JOSE

/// The values that a cluster setting may have.
package enum SettingBounds: Sendable, Equatable {
    case range(ClosedRange<Int64>)
    /// A value in the range, or 0, which has a special meaning.
    case zeroOr(ClosedRange<Int64>)
    /// From 1 to the value of another setting.
    case upTo(ClusterSetting)
    case oneOf([Int64])
    case words([String])
    case boolean
    case issuer

    /// Whether the setting's value is a string.
    package var areWords: Bool {
        switch self {
        case .words, .issuer: true
        case .range, .zeroOr, .upTo, .oneOf, .boolean: false
        }
    }

    /// Whether the bounds depend on the value of another setting.
    var isRelative: Bool {
        guard case .upTo = self else { return false }
        return true
    }

    /// A description for users, such as `1 to 600`.
    package var text: String {
        switch self {
        case .range(let range): "\(range.lowerBound) to \(range.upperBound)"
        case .zeroOr(let range): "0, or \(range.lowerBound) to \(range.upperBound)"
        case .upTo(let setting): "1 to \(setting.rawValue)"
        case .oneOf(let values): Self.alternatives(values.map(String.init))
        case .words(let words): Self.alternatives(words)
        case .boolean: "true or false"
        case .issuer: "https://HOST or https://HOST:PORT"
        }
    }

    /// For example, "1, 3 or 5".
    private static func alternatives(_ items: [String]) -> String {
        guard let last: String = items.last else { return "" }
        return items.dropLast().joined(separator: ", ") + " or \(last)"
    }

    /// Throws unless the value has the right type and is within the bounds.
    ///
    /// - Parameter settings: All settings, needed when the bound is another setting.
    func check(_ value: JSON, _ field: String, in settings: ClusterSettings) throws(CommandRefusal) {
        switch (self, value) {
        case (.range(let range), .integer(let number)): try Check.range(number, range, field)
        case (.upTo(let setting), .integer(let number)):
            let upperBound: Int64 = settings[setting].integerValue ?? 1
            try Check.range(number, 1...max(1, upperBound), field)
        case (.zeroOr(let range), .integer(let number)) where number == 0 || range.contains(number): break
        case (.zeroOr(let range), _):
            throw .invalid(field, "must be 0, or from \(range.lowerBound) to \(range.upperBound)")
        case (.oneOf(let values), .integer(let number)) where values.contains(number): break
        case (.words(let words), .string(let word)) where words.contains(word): break
        case (.boolean, .bool): break
        case (.issuer, .string(let issuer)):
            // `ClusterSettings` does not store the issuer and reports it as empty, so an empty string must pass.
            guard issuer.isEmpty || ClusterIssuer.isValid(issuer) else {
                throw .invalid(field, "must be \(text), without a slash at the end")
            }
        default: throw .invalid(field, "must be \(text)")
        }
    }
}
