import Intake
import JOSE
import Notation

/// The JSON form of a value, and the limits that a request must keep.
struct FieldForm: Sendable {
    typealias RequestCheck = @Sendable (_ name: String, inout JSONObjectReader) throws(JSONFieldError) -> Void

    var schema: Schema
    /// Whether a value in a response has this form. Limits do not apply, because a newer member may have raised them.
    var accepts: @Sendable (JSON) -> Bool
    /// Consumes the field of a request, and throws if it has another form or exceeds a limit.
    var checkRequest: RequestCheck
}

/// A JSON form together with the Swift type of its values.
struct FieldKind<Value: Sendable>: Sendable {
    private(set) var form: FieldForm
    /// Returns nil if the JSON has another form.
    let read: @Sendable (JSON) -> Value?
    let write: @Sendable (Value) -> JSON

    /// - Parameter accepts: by default, a response is accepted if `read` succeeds.
    private init(
        _ schema: Schema, read: @escaping @Sendable (JSON) -> Value?, write: @escaping @Sendable (Value) -> JSON,
        accepts: (@Sendable (JSON) -> Bool)? = nil, check: @escaping FieldForm.RequestCheck
    ) {
        form = FieldForm(schema: schema, accepts: accepts ?? { read($0) != nil }, checkRequest: check)
        self.read = read
        self.write = write
    }

    /// The same kind with another schema in the OpenAPI document.
    func documented(as schema: Schema) -> FieldKind {
        var copy: FieldKind = self
        copy.form.schema = schema
        return copy
    }

    /// Adds a rule for requests. `flaw` returns the broken rule, such as "must start with #", or nil.
    func checked(_ flaw: @escaping @Sendable (Value) -> String?) -> FieldKind {
        var copy: FieldKind = self
        copy.form.checkRequest = { (name, reader) throws(JSONFieldError) in
            try form.checkRequest(name, &reader)
            guard let json: JSON = reader.optionalValue(name), let value: Value = read(json) else { return }
            if let rule: String = flaw(value) { throw reader.error(name, rule) }
        }
        return copy
    }

    /// One case of an enumeration. A response with another word is rejected, so it cannot be mistaken for a success.
    static func cases(_: Value.Type) -> FieldKind where Value: CaseIterable & RawRepresentable<String> {
        let words: FieldForm = FieldKind<String>.values(Value.self).form
        return FieldKind(
            words.schema, read: { $0.stringValue.flatMap(Value.init) }, write: { .string($0.rawValue) },
            check: words.checkRequest)
    }

    /// The same kind, with null as a valid value.
    var nullable: FieldKind<Value?> {
        // The outer optional is nil if the JSON has another form, and the inner one is nil if the JSON is null.
        let readNullable: @Sendable (JSON) -> Value?? = { json in
            if json == .null { return .some(nil) }
            guard let value: Value = read(json) else { return nil }
            return .some(value)
        }
        return FieldKind<Value?>(
            .nullable(form.schema), read: readNullable,
            write: { $0.map(write) ?? .null }, accepts: { $0 == .null || form.accepts($0) }, check: form.checkRequest)
    }
}

extension FieldKind<String> {
    static var string: Self { .string(min: 0) }

    static func string(min: Int = 0, max: Int = JSONObjectReader.stringBytesMax) -> Self {
        Self(
            .string, read: \.stringValue, write: JSON.string,
            check: { (name, reader) throws(JSONFieldError) in
                _ = try reader.string(name, min: min, max: max)
            })
    }

    /// One of these words. A response may have other words, because a newer member can add some.
    static func values(_ words: [String], _ rule: String? = nil) -> Self {
        string.documented(as: .values(words)).checked { word in
            if words.contains(word) { return nil }
            return rule ?? "must be one of \(words.joined(separator: ", "))"
        }
    }

    static func values<Word: CaseIterable & RawRepresentable<String>>(_: Word.Type) -> Self {
        values(Word.allCases.map(\.rawValue))
    }
}

extension FieldKind<[String]> {
    static var strings: Self { .strings(max: JSONObjectReader.stringsCountMax) }

    static func strings(max: Int, each: Int = JSONObjectReader.stringBytesMax) -> Self {
        let list: Self = .array(.string)
        return Self(
            .strings, read: list.read, write: JSON.strings,
            check: { (name, reader) throws(JSONFieldError) in
                _ = try reader.strings(name, max: max, each: each)
            })
    }

    /// Also accepts a single string in place of the list.
    var orOne: Self {
        let readOneOrMany: @Sendable (JSON) -> [String]? = { json in
            if let single: String = json.stringValue { return [single] }
            return read(json)
        }
        return Self(
            form.schema, read: readOneOrMany, write: write,
            check: { (name, reader) throws(JSONFieldError) in
                if reader.optionalValue(name)?.stringValue == nil { try form.checkRequest(name, &reader) }
            })
    }
}

extension FieldKind<Int64> {
    static var integer: Self { .integer(Int64.min...Int64.max) }

    static func integer(_ range: ClosedRange<Int64>) -> Self {
        Self(
            .integer, read: \.integerValue, write: JSON.integer,
            check: { (name, reader) throws(JSONFieldError) in
                _ = try reader.integer(name, in: range)
            })
    }

    /// Unix seconds, written in RFC 3339 format. A request may use any form that `TimeText` reads as an absolute time.
    static var time: Self {
        let readWritten: @Sendable (JSON) -> Int64? = { $0.stringValue.flatMap { RFC3339.seconds($0) } }
        let read: @Sendable (JSON) -> Int64? = { readWritten($0) ?? (try? TimeText.absoluteSeconds($0)) }
        return Self(
            .time, read: read, write: { .string(RFC3339.text($0)) }, accepts: { readWritten($0) != nil },
            check: { (name, reader) throws(JSONFieldError) in
                if read(try reader.value(name)) == nil { throw reader.error(name, TimeText.absoluteRule) }
            })
    }
}

extension FieldKind<Bool> {
    static var boolean: Self {
        Self(
            .boolean, read: \.boolValue, write: JSON.bool,
            check: { (name, reader) throws(JSONFieldError) in
                _ = try reader.bool(name)
            })
    }
}

extension FieldKind<JSON> {
    /// Any value. The code that uses a request checks the value itself.
    static var any: Self {
        Self(
            .any, read: { $0 }, write: { $0 },
            check: { (name, reader) throws(JSONFieldError) in _ = try reader.value(name) })
    }
}

extension FieldKind<JSONObject> {
    /// An object with arbitrary content, such as the claims of a token.
    static var anyObject: Self { .anyObject(otherwise: "must be a JSON object") }

    static func anyObject(otherwise rule: String) -> Self {
        Self(
            .anyObject, read: \.objectValue, write: JSON.object,
            check: { (name, reader) throws(JSONFieldError) in
                if try reader.value(name).objectValue == nil { throw reader.error(name, rule) }
            })
    }

    /// An object with arbitrary keys, whose values all have this schema.
    static func map(_ values: Schema) -> Self { anyObject.documented(as: .map(values)) }
}

extension FieldKind {
    static func object<Inner: Fields>(_: Inner.Type, unknown: JSONObjectReader.UnknownMembers = .refuse) -> Self
    where Value == Body<Inner> {
        Self(
            Inner.schema, read: { $0.objectValue.map { Body(checked: $0) } }, write: \.json,
            accepts: { (try? Body<Inner>(response: $0)) != nil },
            check: { (name, reader) throws(JSONFieldError) in
                _ = try Body<Inner>(request: try reader.value(name), unknown: unknown, path: reader.path(name))
            })
    }

    /// In a request, only the length is checked.
    static func array<Element>(_ element: FieldKind<Element>, max: Int = JSONObjectReader.stringsCountMax) -> Self
    where Value == [Element] {
        let read: @Sendable (JSON) -> [Element]? = { json in
            guard let values = json.arrayValue else { return nil }
            let elements: [Element] = values.compactMap(element.read)
            return elements.count == values.count ? elements : nil
        }
        return Self(
            .array(element.form.schema), read: read, write: { .array($0.map(element.write)) },
            accepts: { $0.arrayValue?.allSatisfy(element.form.accepts) ?? false },
            check: { (name, reader) throws(JSONFieldError) in
                _ = try reader.array(name, max: max)
            })
    }

    static func objects<Inner: Fields>(_ inner: Inner.Type) -> Self where Value == [Body<Inner>] {
        .array(.object(inner))
    }
}
