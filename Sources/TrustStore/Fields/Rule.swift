/// A constraint on a field's value, in addition to its type. A violation rejects the change and never stops the log.
struct Rule<Value>: Sendable {
    let check: @Sendable (Value, String) throws(CommandRefusal) -> Void

    init(_ check: @escaping @Sendable (_ value: Value, _ field: String) throws(CommandRefusal) -> Void) {
        self.check = check
    }
}

extension Rule<String> {
    /// Human-readable text.
    static var text: Self { Self(Check.text) }
    /// Human-readable text that may be empty. The API calls this field `description`.
    static var remark: Self {
        Self { (value, _) throws(CommandRefusal) in try Check.optionalText(value, "description") }
    }
    /// An identifier that is used to look up state.
    static var key: Self { Self { (value, field) throws(CommandRefusal) in try Check.key(value, field) } }
    static var fingerprint: Self { Self(Check.fingerprint) }
    static var clientID: Self { Self(Check.clientID) }
    static var memberName: Self { Self { (value, _) throws(CommandRefusal) in try Check.memberName(value) } }
    /// The URL of a CRL. `listURLOrNone` also accepts an empty string.
    static var listURL: Self { Self { (value, _) throws(CommandRefusal) in try Check.listURL(value) } }
    static var listURLOrNone: Self {
        Self { (value, _) throws(CommandRefusal) in if !value.isEmpty { try Check.listURL(value) } }
    }
}

extension Rule<Int64> {
    static func range(_ range: ClosedRange<Int64>) -> Self {
        Self { (value, field) throws(CommandRefusal) in try Check.range(value, range, field) }
    }
    static func zeroOr(_ range: ClosedRange<Int64>) -> Self {
        Self { (value, field) throws(CommandRefusal) in if value != 0 { try Check.range(value, range, field) } }
    }
    /// Unix seconds.
    static var time: Self { .range(0...(StateLimits.timeMillisecondsMax / 1_000)) }
    /// A duration in seconds.
    static var span: Self { .range(0...StateLimits.secondsMax) }
}

extension Rule<[UInt8]> {
    /// Binary data, such as a certificate or an encrypted key.
    static var blob: Self { Self(Check.blob) }
    /// A SHA-256 hash.
    static var hash: Self { Self(Check.hash) }
}

extension Rule<[[UInt8]]> {
    /// Certificates, leaf first, DER.
    static var chain: Self { Self(Check.chain) }
}

extension Rule<[String]> {
    static var projects: Self { Self(Check.projects) }
    static var scopes: Self { Self(Check.scopes) }
    static var addresses: Self { Self(Check.addresses) }
    static func keys(_ count: ClosedRange<Int>) -> Self {
        Self { (values, field) throws(CommandRefusal) in
            guard count.contains(values.count) else {
                throw .invalid(field, "must hold \(count.lowerBound) to \(count.upperBound) ids")
            }
            for value in values { try Check.key(value, field) }
        }
    }
}
