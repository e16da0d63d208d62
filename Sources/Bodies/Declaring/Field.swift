import JOSE

/// A field of any kind, for code that needs only its JSON name.
package protocol NamedField: AnyObject, Sendable {
    var name: String { get }
}

/// A field that always has a value.
package final class Field<Value: Sendable>: NamedField, FieldSource {
    package let name: String
    let kind: FieldKind<Value>
    let absent: Value?
    let definitions: [FieldDefinition]

    /// - Parameter absent: the value of the field if a request omits it, or if an older member does not send it.
    ///   Without this value, a body that lacks the field is rejected.
    init(_ name: String, _ kind: FieldKind<Value>, _ summary: String? = nil, absent: Value? = nil) {
        self.name = name
        self.kind = kind
        self.absent = absent
        definitions = [FieldDefinition(name, kind.form, summary, isAlwaysSent: true, isRequired: absent == nil)]
    }
}

/// A field that is omitted when it has no value.
package final class OptionalField<Value: Sendable>: NamedField, FieldSource {
    package let name: String
    let kind: FieldKind<Value>
    let definitions: [FieldDefinition]

    /// - Parameter isDocumented: false for a field of a request that the OpenAPI document does not list.
    init(_ name: String, _ kind: FieldKind<Value>, _ summary: String? = nil, isDocumented: Bool = true) {
        self.name = name
        self.kind = kind
        definitions = [FieldDefinition(name, kind.form, summary, isDocumented: isDocumented)]
    }
}

/// A field of a response that is null when it has no value.
package final class NullableField<Value: Sendable>: NamedField, FieldSource {
    package let name: String
    let kind: FieldKind<Value>
    let definitions: [FieldDefinition]

    /// - Parameter mayBeOmitted: true if some responses do not set the field at all.
    init(_ name: String, _ kind: FieldKind<Value>, _ summary: String? = nil, mayBeOmitted: Bool = false) {
        self.name = name
        self.kind = kind
        definitions = [FieldDefinition(name, kind.nullable.form, summary, isAlwaysSent: !mayBeOmitted)]
    }
}

/// All fields of another declaration, in the same JSON object.
package struct Included<Other: Fields>: Sendable, FieldSource {
    var definitions: [FieldDefinition] { FieldList<Other>.shared.all }
}

/// The properties of a field that do not depend on its Swift type. It is a class, because a copy would retain each of them.
final class FieldDefinition: Sendable {
    let name: String
    let form: FieldForm
    let summary: String?
    /// Whether every response of this version has the field.
    let isAlwaysSent: Bool
    /// Whether a reader rejects a body without the field.
    let isRequired: Bool
    let isDocumented: Bool

    init(
        _ name: String, _ form: FieldForm, _ summary: String?, isAlwaysSent: Bool = false, isRequired: Bool = false,
        isDocumented: Bool = true
    ) {
        self.name = name
        self.form = form
        self.summary = summary
        self.isAlwaysSent = isAlwaysSent
        self.isRequired = isRequired
        self.isDocumented = isDocumented
    }

    var responseProperty: Schema.Property {
        Schema.Property(name: name, schema: form.schema, isRequired: isAlwaysSent, summary: summary)
    }

    var requestProperty: Schema.Property {
        Schema.Property(name: name, schema: form.schema, isRequired: isRequired, summary: summary)
    }

    /// Throws if the field is required and missing, or if its value has another form or exceeds a limit.
    func checkRequest(_ reader: inout JSONObjectReader) throws(JSONFieldError) {
        if reader.has(name) { return try form.checkRequest(name, &reader) }
        if isRequired { throw reader.error(name, "is required") }
    }

    func accepts(response object: JSONObject) -> Bool {
        guard let value = object[name], !value.isNull else { return !isRequired }
        return form.accepts(value)
    }
}
