import Bodies
import HTTPTypes
import JOSE

/// The headers of an operation, as the OpenAPI document declares them. A generated client can send only those.
struct OperationHeaders {
    struct Header {
        let name: String
        var schema: Schema = .string
        let summary: String

        var definition: JSONObject { ["description": .string(summary), "schema": .object(schema.json)] }
    }

    let endpoint: Endpoint

    /// The value of `components.parameters`.
    static var parameterComponents: JSONObject {
        components(EndpointTable.all.endpoints.flatMap { OperationHeaders(endpoint: $0).ofRequest }) { header in
            var parameter: JSONObject = ["name": .string(header.name), "in": "header"]
            for member in header.definition.members { parameter[member.name] = member.value }
            return parameter
        }
    }

    /// The value of `components.headers`.
    static var headerComponents: JSONObject {
        components(EndpointTable.all.endpoints.flatMap { OperationHeaders(endpoint: $0).ofSuccess }) { $0.definition }
    }

    /// The references for the operation's `parameters`.
    var parameters: [JSON] { ofRequest.map { ["$ref": .string("#/components/parameters/\($0.name)")] } }

    /// The references for the `headers` of a successful response.
    var responseHeaders: JSONObject {
        JSONObject(ofSuccess.map { ($0.name, JSON.object(["$ref": .string("#/components/headers/\($0.name)")])) })
    }

    /// Whether the request can wait for a newer state. Envoy's routes ignore such conditions, which its client chose.
    var takesConditions: Bool {
        takesCluster || (isForwardAuth && !path.hasPrefix("/auth/envoy"))
    }

    /// Whether the request can name the cluster that must serve it.
    var takesCluster: Bool { endpoint.isUnderAPI || endpoint.isOAuth }

    private var path: String { endpoint.path.template }

    private var isForwardAuth: Bool {
        if case .forwardAuth = endpoint.work { true } else { false }
    }

    private var ofRequest: [Header] {
        var headers: [Header] = []
        if endpoint.isChange { headers.append(.idempotencyKey) }
        if endpoint.honorsIfMatch { headers.append(.ifMatch) }
        if endpoint.document.streamType != nil { headers.append(.lastEventID) }
        if path == ForwardAuth.envoyPath { headers += [.scope, .audience, .claims, .from] }
        if path == ForwardAuth.envoyProjectPath { headers += [.project, .scope, .audience, .claims, .from] }
        if path == CertificateAuth.envoyPath { headers += [.clientCert, .project] }
        if takesCluster { headers.append(.cluster) }
        if takesConditions { headers += [.minIndex, .timeout, .requestID] }
        return headers
    }

    private var ofSuccess: [Header] {
        let verifiesCredential: Bool =
            isForwardAuth || ["verifyToken", "introspectToken", "reviewToken"].contains(endpoint.document.id)
        // A resource has an ETag if another operation on its path accepts If-Match.
        let isVersioned: Bool =
            endpoint.method == .get
            && EndpointTable.all.endpoints.contains { $0.path.template == path && $0.honorsIfMatch }
        var headers: [Header] = []
        if verifiesCredential { headers.append(.validFor) }
        if isVersioned { headers.append(.entityTag) }
        if endpoint.isChange { headers += [.index, .notice] }
        return headers
    }

    private static func components(_ headers: [Header], _ define: (Header) -> JSONObject) -> JSONObject {
        var components = JSONObject()
        for header in headers.sorted(by: { $0.name < $1.name }) { components[header.name] = .object(define(header)) }
        return components
    }
}

extension OperationHeaders.Header {
    fileprivate static let idempotencyKey = Self(
        name: "Idempotency-Key",
        summary:
            "A unique value of up to \(IdempotencyKey.bytesMax) ASCII characters. A retry with the same key and body does not repeat the change."
    )
    fileprivate static let ifMatch = Self(
        name: "If-Match", summary: "The ETag of an earlier GET. The response is 412 if the resource has changed since.")
    fileprivate static let lastEventID = Self(
        name: "Last-Event-ID", summary: "The ID of the last event that was received. The stream resumes after it.")
    fileprivate static let minIndex = Self(
        name: "Credence-Min-Index", schema: .integer,
        summary: "The Credence-Index of an earlier response. The member waits until it has applied that index.")
    fileprivate static let cluster = Self(
        name: "Credence-Cluster", summary: "The cluster.id of GET /1.0. A member of another cluster responds with 421.")
    fileprivate static let timeout = Self(
        name: "Credence-Timeout",
        summary: "How long to wait for a leader or an index, such as 5s or 250ms. The maximum is 60s.")
    fileprivate static let requestID = Self(
        name: "X-Request-Id", summary: "An ID that is echoed in the response and written to the member's log.")
    fileprivate static let scope = Self(name: "Credence-Scope", summary: "Required scopes, separated by spaces.")
    fileprivate static let audience = Self(name: "Credence-Audience", summary: "Required audience (aud).")
    fileprivate static let claims = Self(
        name: "Credence-Claims", summary: "Names of the claims to return in X-Auth-Claims, separated by spaces.")
    fileprivate static let from = Self(
        name: "Credence-From", summary: "The same as the parameter from of /auth/verify.")
    fileprivate static let clientCert = Self(name: "Client-Cert", summary: "The client certificate (RFC 9440).")
    fileprivate static let project = Self(
        name: "Credence-Project", summary: "Project that the credential must be able to use.")
    fileprivate static let validFor = Self(
        name: "Credence-Valid-For", schema: .integer,
        summary:
            "Present if the credential is accepted. The caller may rely on that for this many milliseconds, counted from when it sent the request."
    )
    fileprivate static let entityTag = Self(name: "ETag", summary: "The version of the resource, for If-Match.")
    fileprivate static let notice: Self = Self(
        name: Notice.headerName,
        summary: "A sentence for the operator, such as that the change has granted cluster administration.")
    fileprivate static let index = Self(
        name: "Credence-Index", schema: .integer,
        summary:
            "A log index that contains the change. Send it as Credence-Min-Index to read the change on another member."
    )
}
