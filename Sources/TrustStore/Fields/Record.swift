import JOSE

/// A value that is encoded as a JSON object. Equal values always produce the same bytes. Decoding fails if a field is
/// missing, unknown or of the wrong type.
protocol RecordCodable: FieldValue, FieldElement {
    init(json: JSON, context: String) throws(JSONFieldError)
    var json: JSON { get }
}

extension RecordCodable {
    init(json: JSON) throws(JSONFieldError) { try self.init(json: json, context: "") }
}

/// A value that lists its fields once. Decoding, encoding, validation and audit summaries are derived from that list.
protocol Record: RecordCodable {
    /// Creates an empty record for a reader to fill.
    init()
    /// Visits the fields in storage order. The order matters, because members compare hashes of the encoded bytes.
    mutating func fields(_ visit: inout some FieldVisitor)
    /// Checks the rules that involve more than one field.
    func checkWhole() throws(CommandRefusal)
    /// No record overrides this. As a protocol requirement it is specialized for each record, which makes it five times
    /// faster when the concrete type is not known.
    func checkFields() throws(CommandRefusal)
    /// No record overrides this. It is a requirement for the same reason as `checkFields`.
    func encodeFields(into encoder: inout RecordEncoder)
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
        var record = self
        var writer = RecordWriter()
        record.fields(&writer)
        return .object(JSONObject(uniqueMembers: writer.members))
    }

    func encodeFields(into encoder: inout RecordEncoder) {
        var record = self
        record.fields(&encoder)
    }

    func encode(as name: String, into encoder: inout RecordEncoder) { encoder.put(name, record: self) }

    static func encode(_ all: [Self], as name: String, into encoder: inout RecordEncoder) {
        encoder.put(name, records: all)
    }

    mutating func visitInside(_ visit: inout some FieldVisitor) {
        fields(&visit)
        visit.leave(self)
    }

    static func visitInside(_ all: inout [Self], _ visit: inout some FieldVisitor) {
        for position in all.indices { all[position].visitInside(&visit) }
    }

    /// Checks the rules that do not depend on the state.
    func checkFields() throws(CommandRefusal) {
        var record = self
        var checker = FieldChecker()
        record.visitInside(&checker)
        if let refusal = checker.refusal { throw refusal }
    }
}
