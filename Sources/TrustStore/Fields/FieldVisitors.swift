import JOSE

/// Fills the fields of one record from a JSON object.
struct FieldReader: FieldVisitor {
    private(set) var reader: JSONObjectReader
    /// The first error. No fields are read after it.
    private(set) var error: JSONFieldError?

    init(_ reader: JSONObjectReader) { self.reader = reader }

    /// Inlined, so that the rule of the field is never constructed.
    @inline(__always)
    mutating func visit<Value: FieldValue>(_ field: Field<Value>, _ value: inout Value) {
        read(field.name, absent: field.absent, max: field.max, into: &value)
    }

    private mutating func read<Value: FieldValue>(_ name: String, absent: Value?, max: Int?, into value: inout Value) {
        guard error == nil else { return }
        if let absent, !reader.has(name) {
            value = absent
            return
        }
        do throws(JSONFieldError) {
            value = try Value.read(name, max: max, from: &reader)
        } catch {
            self.error = error
        }
    }

    func finish() throws(JSONFieldError) {
        if let error { throw error }
        try reader.finish()
    }
}

/// Collects the JSON members of one record. Absent values are omitted.
struct RecordWriter: FieldVisitor {
    private static let usualCount: Int = 8
    /// The maximum number of token IDs in an audit summary. The log entry contains all of them.
    private static let tokenIDsShownMax: Int = 16

    private(set) var members: [JSONObject.Member] = []

    init() { members.reserveCapacity(Self.usualCount) }

    mutating func visit<Value: FieldValue>(_ field: Field<Value>, _ value: inout Value) {
        guard field.absent != value else { return }
        put(field.name, value)
    }

    mutating func put(_ name: String, _ value: some FieldValue) {
        if let stored = value.stored { members.append(JSONObject.Member(name: name, value: stored)) }
    }

    /// Summarizes a change to many tokens with their number and the first IDs.
    mutating func putTokenIDs(_ ids: some Collection<String>) {
        put("count", Int64(ids.count))
        put("token_ids", Array(ids.prefix(Self.tokenIDsShownMax)))
    }
}

/// Checks the rule of each field, and then the rules of the whole record. Nested records are checked too.
struct FieldChecker: FieldVisitor {
    /// The first rule violation.
    private(set) var refusal: CommandRefusal?

    @inline(__always)
    mutating func visit<Value: FieldValue>(_ field: Field<Value>, _ value: inout Value) {
        guard refusal == nil else { return }
        if let rule = field.rule, let ruled = value.ruled {
            do throws(CommandRefusal) { try rule.check(ruled, field.name) } catch { refusal = error }
        }
        value.visitInside(&self)
    }

    mutating func leave(_ record: some Record) {
        guard refusal == nil else { return }
        do throws(CommandRefusal) { try record.checkWhole() } catch { refusal = error }
    }
}

/// Collects the fields that appear in the audit log and in events.
struct FieldSummary: FieldVisitor {
    var writer = RecordWriter()
    /// A change that contains a list of records summarizes that list itself.
    let entersLists = false

    mutating func visit<Value: FieldValue>(_ field: Field<Value>, _ value: inout Value) {
        if let name = field.shown.name(of: field.name) {
            writer.put(name, value)
        } else {
            value.visitInside(&self)
        }
    }
}

/// Finds the highest feature level among the fields that are present.
struct LevelFinder: FieldVisitor {
    private(set) var level: Int64

    mutating func visit<Value: FieldValue>(_ field: Field<Value>, _ value: inout Value) {
        if field.level > level {
            let isPresent: Bool = field.absent != value && value.stored != nil
            if isPresent { level = field.level }
        }
        value.visitInside(&self)
    }
}
