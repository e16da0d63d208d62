/// What the OpenAPI file says about an endpoint beyond its path, method and access.
struct EndpointDocument: Sendable {
    /// The `operationId`, from which client generators derive method names. It is permanent once released.
    var id: String
    var tag: OperationTag
    /// The JSON of a successful response: the envelope's `metadata` under `/1.0`, and the whole body elsewhere.
    var result: Schema
    var summary: String
    var query: [Parameter] = []
    /// The members of the JSON body; nil when the endpoint reads none.
    var body: [Field]?
    var bodyType = BodyType.json
    /// Refused by name, except on resources shared with Incus.
    var unknownMembers = UnknownMembers.refused
    /// Statuses beyond those every endpoint may answer with.
    var statuses: [Int] = [200]
    /// The body of an error, if it is not the usual one for the path.
    var error: Schema?
    /// The media type of a successful response that is not JSON.
    var plainType: String?
    /// A media type that the caller may request with `Accept` instead of JSON.
    var alternativeType: String?
    /// Of an answer that goes on for as long as somebody listens.
    var streamType: String?
    /// Who may use it, where `PermissionTable` has no row.
    var access: Access?

    enum UnknownMembers: Sendable { case refused, ignored }

    enum BodyType: String, Sendable {
        case json = "application/json"
        case form = "application/x-www-form-urlencoded"
        /// Bytes, without fields.
        case crl = "application/pkix-crl"
    }

    struct Parameter: Sendable {
        var name: String
        var schema: Schema = .string
        var summary: String
    }

    struct Field: Sendable {
        enum Kind: String, Sendable { case string, integer, boolean, strings, object, objects }
        var name: String
        var kind: Kind
        var isRequired = false
        var summary: String
    }
}

extension EndpointDocument.Field {
    static func required(_ name: String, _ kind: Kind, _ summary: String) -> Self {
        Self(name: name, kind: kind, isRequired: true, summary: summary)
    }

    static func optional(_ name: String, _ kind: Kind, _ summary: String) -> Self {
        Self(name: name, kind: kind, summary: summary)
    }
}
