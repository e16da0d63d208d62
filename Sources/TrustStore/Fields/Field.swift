/// Describes one field of a record: its name in the log and in rows, its validation rule, and whether it is audited.
struct Field<Value: FieldValue> {
    let name: String
    /// The constraint on the value, or nil if there is none. `Value.Ruled` is `Value` itself, or the wrapped type if
    /// `Value` is an optional. One rule therefore fits both `String` and `String?`, and a nil value is not checked.
    var rule: Rule<Value.Ruled>?
    var shown: Shown = false
    /// The default for a missing field. The field is omitted when it has this value. Without a default, the field is
    /// required unless its type is an optional.
    var absent: Value?
    /// Overrides the decoder's default limit: a number of elements or bytes, or the largest value of an integer.
    /// Exceeding it is a decoding error, whereas violating `rule` only rejects the change.
    var max: Int?
    /// The feature level that introduced the field. Members below that level would stop at a change that contains it.
    var level: Int64 = 1
}

/// Whether a field appears in the audit log and in events, optionally under another name. Secret or long values never
/// do.
struct Shown: ExpressibleByBooleanLiteral, ExpressibleByStringLiteral {
    private let isShown: Bool
    private let name: String?

    init(booleanLiteral isShown: Bool) {
        self.isShown = isShown
        name = nil
    }
    init(stringLiteral name: String) {
        isShown = true
        self.name = name
    }

    /// The name under which the field is shown. Nil if it is not shown.
    func name(of field: String) -> String? {
        guard isShown else { return nil }
        return name ?? field
    }
}

/// Visits the fields of a record to read, write, validate or summarize them. A record thus lists its fields only once.
protocol FieldVisitor {
    /// Whether the visitor descends into the records in a list.
    var entersLists: Bool { get }
    mutating func visit<Value: FieldValue>(_ field: Field<Value>, _ value: inout Value)
    /// Called after the last field of a record.
    mutating func leave(_ record: some Record)
}

extension FieldVisitor {
    var entersLists: Bool { true }

    mutating func leave(_ record: some Record) {}

    /// Lets a record declare a field as `visit("name", &value)`. `Field` describes the parameters.
    @inline(__always)
    mutating func callAsFunction<Value: FieldValue>(
        _ name: String, _ value: inout Value, _ rule: Rule<Value.Ruled>? = nil, shown: Shown = false,
        absent: Value? = nil, max: Int? = nil, since level: Int64 = 1
    ) {
        visit(Field(name: name, rule: rule, shown: shown, absent: absent, max: max, level: level), &value)
    }
}
