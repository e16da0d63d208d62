package import JOSE

/// The values of a request or response, with one typed property for each field of the declaration.
///
/// A body keeps its JSON object. Fields therefore stay in the order in which they were set, and fields of a newer
/// version pass through unchanged.
@dynamicMemberLookup
package struct Body<Declaration: Fields>: Sendable, Equatable {
    package private(set) var object: JSONObject
    /// The location of this body within a request, for errors. It is empty for the request itself.
    private var path: String = ""
    private let fields: FieldList<Declaration> = .shared

    /// Starts a body to send. Set each `Field` before you read it.
    package init(_ fill: (inout Body) -> Void = { _ in }) {
        object = JSONObject()
        fill(&self)
    }

    /// Reads a request, and enforces its limits.
    package init(request json: JSON, unknown: JSONObjectReader.UnknownMembers = .refuse, path: String = "")
        throws(JSONFieldError)
    {
        var reader = try JSONObjectReader(json, context: path)
        for field in fields.all { try field.checkRequest(&reader) }
        try reader.finish(unknown: unknown)
        object = json.objectValue ?? [:]
        self.path = path
    }

    /// Reads a response of any version. It may have unknown fields and exceed this version's limits.
    package init(response json: JSON) throws(JSONFieldError) {
        guard let object = json.objectValue else { throw JSONFieldError(field: "", "must be a JSON object") }
        if let field = fields.all.first(where: { !$0.accepts(response: object) }) {
            throw JSONFieldError(field: field.name, "is missing or has the wrong type")
        }
        self.object = object
    }

    /// Wraps a nested or included object, which is checked as part of the body that contains it.
    init(checked object: JSONObject, path: String = "") {
        self.object = object
        self.path = path
    }

    package static func == (left: Body, right: Body) -> Bool { left.object == right.object }

    package var json: JSON { .object(object) }

    package static func name(of field: KeyPath<Declaration, some NamedField>) -> String {
        FieldList<Declaration>.shared[field].name
    }

    /// The JSON of a field. It is nil if the field is absent, and `.null` if the field is null.
    package subscript(field: KeyPath<Declaration, some NamedField>) -> JSON? {
        object[fields[field].name]
    }

    /// The error for a field of a request that breaks a rule, such as "requires with_descendants".
    package func invalid(_ field: KeyPath<Declaration, some NamedField>, _ rule: String) -> JSONFieldError {
        JSONFieldError(field: path(of: field), rule)
    }

    /// The location of a field within the request, such as `spec.token`.
    package func path(of field: KeyPath<Declaration, some NamedField>) -> String {
        (path.isEmpty ? "" : path + ".") + Self.name(of: field)
    }

    package subscript<Value>(dynamicMember key: KeyPath<Declaration, Field<Value>>) -> Value {
        get {
            let field: Field<Value> = fields[key]
            // Both readers reject a body without the field, so only our own code can read it before it is set.
            guard let value = read(field.name, with: field.kind.read) ?? field.absent else {
                preconditionFailure("the field \(field.name) has not been set")
            }
            return value
        }
        set {
            let field: Field<Value> = fields[key]
            object[field.name] = field.kind.write(newValue)
        }
    }

    package subscript<Value>(dynamicMember key: KeyPath<Declaration, OptionalField<Value>>) -> Value? {
        get {
            let field: OptionalField<Value> = fields[key]
            return read(field.name, with: field.kind.read)
        }
        set {
            let field: OptionalField<Value> = fields[key]
            object[field.name] = if let newValue { field.kind.write(newValue) } else { nil }
        }
    }

    package subscript<Value>(dynamicMember key: KeyPath<Declaration, NullableField<Value>>) -> Value? {
        get {
            let field: NullableField<Value> = fields[key]
            return read(field.name, with: field.kind.read)
        }
        set {
            let field: NullableField<Value> = fields[key]
            object[field.name] = if let newValue { field.kind.write(newValue) } else { .null }
        }
    }

    package subscript<Other>(dynamicMember key: KeyPath<Declaration, Included<Other>>) -> Body<Other> {
        get { Body<Other>(checked: object, path: path) }
        set { for member in newValue.object.members { object[member.name] = member.value } }
    }

    private func read<Value>(_ name: String, with reader: (JSON) -> Value?) -> Value? {
        guard let value = object[name], !value.isNull else { return nil }
        return reader(value)
    }
}

extension Sequence {
    package func json<Declaration>() -> JSON where Element == Body<Declaration> { .array(map(\.json)) }
}
