/// The shape of a JSON value. The OpenAPI document publishes it, and the API tests check every response against it.
///
/// A `Fields` type yields the schema of an object. The published form allows additional fields, so that later versions
/// can add some. The tests reject fields that are not declared.
package indirect enum Schema: Equatable, Sendable {
    case string
    case integer
    case number
    case boolean
    /// A string in RFC 3339 format.
    case time
    /// A string with one of these values. Later versions may add values, so the list is not published as a closed `enum`.
    case values([String])
    /// Any JSON value.
    case any
    case array(Schema)
    /// An object with arbitrary keys, whose values all have the same schema.
    case map(Schema)
    case object([Property])
    case nullable(Schema)
    /// A value that matches at least one of the alternatives.
    case either([Schema])
    /// A component of the document, for which client generators create a type of this name.
    case named(String, summary: String, Schema)
    /// The result of an operation whose successful response is not JSON, or has no body.
    case noJSON

    package struct Property: Equatable, Sendable {
        package let name: String
        package let schema: Schema
        package let isRequired: Bool
        package let summary: String?

        /// A field that is always present. Its value may be null only if the schema is `nullable`.
        package static func required(_ name: String, _ schema: Schema, _ summary: String? = nil) -> Property {
            Property(name: name, schema: schema, isRequired: true, summary: summary)
        }

        /// A field that may be absent.
        package static func optional(_ name: String, _ schema: Schema, _ summary: String? = nil) -> Property {
            Property(name: name, schema: schema, isRequired: false, summary: summary)
        }
    }

    package static let strings: Schema = .array(.string)

    /// An object with arbitrary content, such as the claims of a token.
    package static let anyObject: Schema = .map(.any)

    /// The result of a change that returns no record.
    package static let empty: Schema = .component(
        "Empty", "The result of a change that returns no record.",
        ChangeEffectFields.responseProperties + AuthorityImpactFields.responseProperties)

    /// A named object.
    package static func component(_ name: String, _ summary: String, _ properties: [Property]) -> Schema {
        .named(name, summary: summary, .object(properties))
    }
}
