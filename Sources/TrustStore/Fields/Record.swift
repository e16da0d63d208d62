import JOSE

/// A value that is an object in JSON: the same value always gives the same bytes, and bytes with a member missing, unknown or of
/// another type give an error and no value.
protocol RecordCodable: FieldValue, FieldElement {
    init(json: JSON, context: String) throws(JSONFieldError)
    var json: JSON { get }
}

extension RecordCodable {
    init(json: JSON) throws(JSONFieldError) { try self.init(json: json, context: "") }
}

/// A value that describes its fields once. What is read, written, judged and shown of it follows from that.
protocol Record: RecordCodable {
    /// To be filled by a reader.
    init()
    /// In the order in which they are stored: members of the cluster compare hashes of the bytes.
    mutating func fields(_ visit: inout some FieldVisitor)
    /// The rules that concern more than one field.
    func checkWhole() throws(CommandRefusal)
    /// Nobody has one of his own. Named here, it is compiled for each record, and so five times as quick where the type is not known.
    func checkFields() throws(CommandRefusal)
}

extension Record {
    func checkWhole() throws(CommandRefusal) {}

    init(json: JSON, context: String) throws(JSONFieldError) {
        var reader = FieldReader(try JSONObjectReader(json, context: context))
        self.init()
        fields(&reader)
        try reader.finish()
    }

    var json: JSON {
        var (record, writer) = (self, RecordWriter())
        record.fields(&writer)
        return .object(JSONObject(uniqueMembers: writer.members))
    }

    mutating func visitInside(_ visit: inout some FieldVisitor) {
        fields(&visit)
        visit.leave(self)
    }

    static func visitInside(_ all: inout [Self], _ visit: inout some FieldVisitor) {
        for position in all.indices { all[position].visitInside(&visit) }
    }

    /// The rules that need no state.
    func checkFields() throws(CommandRefusal) {
        var (record, checker) = (self, FieldChecker())
        record.visitInside(&checker)
        if let refusal = checker.refusal { throw refusal }
    }
}

// MARK: - What is done with fields

struct FieldReader: FieldVisitor {
    private(set) var reader: JSONObjectReader
    /// The first; nothing behind it is read.
    private(set) var error: JSONFieldError?

    init(_ reader: JSONObjectReader) { self.reader = reader }

    mutating func visit<Value: FieldValue>(_ field: Field<Value>, _ value: inout Value) {
        guard error == nil else { return }
        if let absent = field.absent, !reader.has(field.name) {
            value = absent
            return
        }
        do throws(JSONFieldError) { value = try Value.read(field.name, max: field.max, from: &reader) } catch {
            self.error = error
        }
    }

    func finish() throws(JSONFieldError) {
        if let error { throw error }
        try reader.finish()
    }
}

/// Collects the members of one record; absent values leave no trace.
struct RecordWriter: FieldVisitor {
    private static let usualCount = 8

    private(set) var members: [JSONObject.Member] = []

    init() { members.reserveCapacity(Self.usualCount) }

    mutating func visit<Value: FieldValue>(_ field: Field<Value>, _ value: inout Value) {
        guard field.absent != value else { return }
        put(field.name, value)
    }

    mutating func put(_ name: String, _ value: some FieldValue) {
        if let stored = value.stored { members.append(JSONObject.Member(name: name, value: stored)) }
    }
}

struct FieldChecker: FieldVisitor {
    /// The first.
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

/// For the audit record and for events.
struct FieldSummary: FieldVisitor {
    var writer = RecordWriter()
    /// Of many records a change says itself what it shows.
    let entersLists = false

    mutating func visit<Value: FieldValue>(_ field: Field<Value>, _ value: inout Value) {
        if let name = field.shown.name(of: field.name) { writer.put(name, value) } else { value.visitInside(&self) }
    }
}

/// The newest feature level whose fields are there.
struct LevelFinder: FieldVisitor {
    private(set) var level: Int64

    mutating func visit<Value: FieldValue>(_ field: Field<Value>, _ value: inout Value) {
        if field.level > level, field.absent != value, value.stored != nil { level = field.level }
        value.visitInside(&self)
    }
}
