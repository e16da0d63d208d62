import Synchronization

/// The declaration of a request or response body.
///
/// Each stored property is a `Field`, an `OptionalField`, a `NullableField` or `Included`. Their order is the order in
/// the OpenAPI document. `Body` holds the values.
package protocol Fields: Sendable {
    init()
    /// The description of a response in the OpenAPI document.
    static var summary: String { get }
    /// The name of a response in the OpenAPI document. It is permanent, because generated clients use it.
    static var componentName: String { get }
}

extension Fields {
    package static var summary: String { "" }

    /// The name of the type without its suffix: `RoleFields` declares the component `Role`.
    package static var componentName: String { String(String(describing: Self.self).dropLast("Fields".count)) }

    package static var schema: Schema { .component(componentName, summary, responseProperties) }

    package static var responseProperties: [Schema.Property] {
        FieldList<Self>.shared.all.map(\.responseProperty)
    }

    package static var requestProperties: [Schema.Property] {
        FieldList<Self>.shared.all.filter(\.isDocumented).map(\.requestProperty)
    }
}

/// A stored property of `Fields`.
protocol FieldSource {
    var definitions: [FieldDefinition] { get }
}

/// The fields of one declaration. Reflection finds them once for each type.
final class FieldList<Declaration: Fields>: Sendable {
    let all: [FieldDefinition]
    /// The stored properties in the order in which they are in memory. `Included` takes no space there.
    private let stored: [any NamedField]

    private init() {
        let children = Mirror(reflecting: Declaration()).children
        stored = children.compactMap { $0.value as? any NamedField }
        precondition(MemoryLayout<Declaration>.size == stored.count * MemoryLayout<AnyObject>.stride)
        all = children.flatMap { child in
            guard let source = child.value as? any FieldSource else {
                preconditionFailure("\(Declaration.self).\(child.label ?? "") is not a field")
            }
            return source.definitions
        }
    }

    /// Finds a field by its offset. Applying the key path would copy the whole declaration, and retain each of its fields.
    subscript<Kind: NamedField>(key: KeyPath<Declaration, Kind>) -> Kind {
        guard let offset: Int = MemoryLayout<Declaration>.offset(of: key),
            let field = stored[offset / MemoryLayout<AnyObject>.stride] as? Kind
        else { preconditionFailure("the key path does not lead to a stored field of \(Declaration.self)") }
        return field
    }

    static var shared: FieldList {
        let key = ObjectIdentifier(Declaration.self)
        if let cached = fieldLists.withLock({ $0[key] }) as? FieldList { return cached }
        // The lock is not held here, because a declaration can contain other declarations.
        let list = FieldList()
        fieldLists.withLock { $0[key] = list }
        return list
    }
}

/// The `FieldList` of each declaration. A generic type cannot have a static stored property.
private let fieldLists = Mutex<[ObjectIdentifier: any AnyObject & Sendable]>([:])
