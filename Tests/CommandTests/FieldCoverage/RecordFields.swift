import JOSE

@testable import TrustStore

/// Lists and varies the fields of any record, so that a new field is tested without being named in a test.
extension Record {
    var fieldNames: [String] {
        var copy = self
        var lister = FieldLister()
        copy.fields(&lister)
        return lister.names
    }

    /// Copies that differ only in this field. It is empty if the record has no such field.
    func variants(of name: String) -> [Self] {
        var variants: [Self] = []
        for position in 0... {
            var copy = self
            var setter = FieldSetter(name: name, position: position)
            copy.fields(&setter)
            guard setter.hasSet else { break }
            variants.append(copy)
        }
        return variants
    }
}

private struct FieldLister: FieldVisitor {
    var names: [String] = []

    mutating func visit<Value: FieldValue>(_ field: Field<Value>, _ value: inout Value) { names.append(field.name) }
}

private struct FieldSetter: FieldVisitor {
    /// A field of a new type needs at least two values here.
    private static let values: [any FieldValue] = [
        "a", "b", [String](), ["a"], ["a", "b"], true, false, Int64(1), Int64(2), [UInt8(1)], [UInt8(2)], [[UInt8(1)]],
        [[UInt8(2)]], [RolePermission.audit], [RolePermission.audit, .tokens], ClientClaims(["a": 1]),
        ClientClaims(["a": 2]), [IssuerKey](), [IssuerKey()], [IssuerRule](), [IssuerRule(match: [], scopes: [])],
        [ClaimMatch("a", ["a"])], [ClaimMatch("a", ["b"])], [Hold](), [Hold()],
    ]

    let name: String
    let position: Int
    var hasSet = false

    mutating func visit<Value: FieldValue>(_ field: Field<Value>, _ value: inout Value) {
        guard field.name == name else { return }
        var candidates = Self.values.filter { type(of: $0) == Value.Ruled.self }.compactMap { $0 as? Value }
        if let cases = Value.Ruled.self as? any CaseIterable.Type {
            candidates += Self.all(cases).compactMap { $0 as? Value }
        }
        if let optional = Value.self as? any ExpressibleByNilLiteral.Type {
            candidates += [optional.init(nilLiteral: ())].compactMap { $0 as? Value }
        }
        guard position < candidates.count else { return }
        value = candidates[position]
        hasSet = true
    }

    private static func all(_ cases: (some CaseIterable).Type) -> [Any] { Array(cases.allCases) }
}
