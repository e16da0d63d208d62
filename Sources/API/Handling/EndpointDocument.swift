import Bodies
import TrustStore

/// What an endpoint declares besides its method and path. `APIHandler` enforces it, and the OpenAPI document publishes it.
struct EndpointDocument: Sendable {
    /// The `operationId`, from which client generators derive method names. It is permanent once released.
    var id: String
    var tag: OperationTag
    var access: Access
    /// The permission with which a role opens the route too. The handler must apply the role's limits through `RoleAccess`.
    var role: RoleRequirement?
    var availability: Availability = []
    /// Whether `POST /1.0/rehearsals` may run the handler. It must have no effect other than through `Member.propose`.
    var canBeRehearsed: Bool = false
    /// The JSON of a successful response: the envelope's `metadata` under `/1.0`, and the whole body elsewhere.
    var result: Schema
    var summary: String
    var query: [Parameter] = []
    /// The fields of the body; nil when the endpoint reads none. An endpoint that is declared with `reading:` sets them.
    var body: [Schema.Property]?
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
    var effect: EffectReport = .added(defaultWait: .committed)
    /// The fields of a PATCH for which null has a meaning: it clears the field, or the field is an option of the request.
    var acceptsNull: Set<String> = []
    /// The fields that null clears, unless another null in the request shows that the client sends null for unset fields.
    var clearedByDeliberateNull: Set<String> = []
    /// The conventions that the route does not follow, each with the reason.
    var exceptions: [Convention: String] = [:]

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
}
