/// One member of a record: its name in the log and in the rows, its rule, and where else it shows.
struct Field<Value: FieldValue> {
    let name: String
    var rule: Rule<Value.Ruled>?
    var shown: Shown = false
    /// Taken for it where it is missing; it is left out when it has this value.
    var absent: Value?
    /// Elements, or bytes, where another bound than the usual one holds.
    var max: Int?
    /// The feature level that brought it. Members below would stop at a change that has it.
    var level: Int64 = 1
}

/// Whether a field shows in the audit record and in events, where it may have another name. What is secret or long never does.
struct Shown: ExpressibleByBooleanLiteral, ExpressibleByStringLiteral {
    private let isShown: Bool
    private let name: String?

    init(booleanLiteral isShown: Bool) { (self.isShown, name) = (isShown, nil) }
    init(stringLiteral name: String) { (isShown, self.name) = (true, name) }

    func name(of field: String) -> String? { isShown ? name ?? field : nil }
}

/// Goes over the fields of a record, to read, write, judge or show them. So a record says once what it consists of.
protocol FieldVisitor {
    /// Whether it goes over the records of a list.
    var entersLists: Bool { get }
    mutating func visit<Value: FieldValue>(_ field: Field<Value>, _ value: inout Value)
    /// Behind the last field of a record.
    mutating func leave(_ record: some Record)
}

extension FieldVisitor {
    var entersLists: Bool { true }

    mutating func leave(_ record: some Record) {}

    @inline(__always)
    mutating func callAsFunction<Value: FieldValue>(
        _ name: String, _ value: inout Value, _ rule: Rule<Value.Ruled>? = nil, shown: Shown = false,
        absent: Value? = nil, max: Int? = nil,
        since level: Int64 = 1
    ) {
        visit(Field(name: name, rule: rule, shown: shown, absent: absent, max: max, level: level), &value)
    }
}
