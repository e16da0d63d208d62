import Bodies
import HTTPTypes
package import JOSE
import TrustStore

/// The interface in the form of OpenAPI 3.1, made from the endpoint table. `docs/openapi.yaml` is the
/// same document, committed so that it can be read and compared.
package enum OpenAPIDocument {
    static let encoded: [UInt8] = document.encoded()
    static let tag = EntityTag.of(encoded)

    package static let document: JSON = .object([
        "openapi": "3.1.0",
        "info": .object([
            "title": "Credence", "version": .string(Build.version),
            "description": .string(description),
            "license": .object(["name": "Apache-2.0", "identifier": "Apache-2.0"]),
        ]),
        "tags": .array(tags),
        "paths": .object(paths),
        "components": .object([
            "securitySchemes": .object([
                "bearer": .object(["type": "http", "scheme": "bearer", "bearerFormat": "JWT"])
            ]),
            "parameters": .object(OperationHeaders.parameterComponents),
            "headers": .object(OperationHeaders.headerComponents),
            "schemas": .object(schemas),
        ]),
    ])

    private static let description =
        "Responses under /1.0 are wrapped in an envelope, whose metadata field holds the result. Later versions may add fields to any result, "
        + "and values to any x-extensible-enum. Every response has the headers "
        + "Credence-Member, Credence-Index, Credence-Age and X-Request-Id. A request may set Credence-Min-Index, "
        + "Credence-Timeout (5, 5s or 250ms), Idempotency-Key (for writes) and ?consistency=linearizable (for GET). "
        + "x-credence-scope is the scope that an operation requires, x-credence-role is the permission with which a role can use it, and x-credence-needs lists the other credentials that it accepts (see docs/reference/permissions.md). x-credence-exceptions gives the reason if an operation does not follow a convention of docs/reference/api.md. Under /1.0, a request without credentials gets 403, as in Incus. Any operation may return 405, 408, 414 or 431 "
        + "for a request that is invalid at the HTTP level."

    private static var tags: [JSON] {
        OperationTag.allCases.map { ["name": .string($0.rawValue), "description": .string($0.summary)] }
    }

    /// Every use of a component by a response. Uses with the same name must have the same definition.
    static var components: [(name: String, definition: JSONObject)] {
        let bodies: [Schema] = EndpointTable.all.endpoints.flatMap { endpoint in
            let responses = OperationResponses(endpoint: endpoint)
            return responses.statuses.flatMap(responses.bodies).map(\.schema)
        }
        return (bodies + [Envelope.untypedSchema]).flatMap(\.components)
    }

    private static var schemas: JSONObject {
        let definitions: [String: JSONObject] = Dictionary(components.map { ($0.name, $0.definition) }) { first, _ in first }
        return JSONObject(definitions.sorted { $0.key < $1.key }.map { ($0.key, JSON.object($0.value)) })
    }

    private static var paths: JSONObject {
        var paths = JSONObject()
        for endpoint in EndpointTable.all.endpoints {
            let template = endpoint.path.template
            var item = paths[template]?.objectValue ?? JSONObject()
            item[endpoint.method.rawValue.lowercased()] = operation(endpoint)
            paths[template] = .object(item)
        }
        return paths
    }

    private static func operation(_ endpoint: Endpoint) -> JSON {
        var operation: JSONObject = [
            "operationId": .string(endpoint.document.id),
            "tags": .strings([endpoint.document.tag.rawValue]),
            "summary": .string(endpoint.document.summary),
            "x-credence-scope": .string(endpoint.access.documentedScope),
            "security": security(endpoint.access),
        ]
        if endpoint.access.documented != endpoint.access.documentedScope { operation["x-credence-needs"] = .string(endpoint.access.documented) }
        operation["x-credence-role"] = endpoint.document.role.map { .string($0.documented) }
        let exceptions: [(String, JSON)] = Convention.allCases.compactMap { convention in
            endpoint.document.exceptions[convention].map { (convention.rawValue, JSON.string($0)) }
        }
        if !exceptions.isEmpty { operation["x-credence-exceptions"] = .object(JSONObject(exceptions)) }
        let parameters = self.parameters(endpoint)
        if !parameters.isEmpty { operation["parameters"] = .array(parameters) }
        if let body = endpoint.document.body { operation["requestBody"] = requestBody(body, endpoint.document) }
        var responses = JSONObject()
        let declared = OperationResponses(endpoint: endpoint)
        let headers: JSONObject = OperationHeaders(endpoint: endpoint).responseHeaders
        for status in declared.statuses.sorted() {
            let example: JSON? = status == declared.statuses.min() ? OperationExample.all[endpoint.document.id]?.response : nil
            responses[String(status)] = response(status, declared.bodies(of: status), headers: (200...202).contains(status) ? headers : [:], example: example)
        }
        operation["responses"] = .object(responses)
        return .object(operation)
    }

    private static func security(_ access: Access) -> JSON {
        let bearer: JSON = ["bearer": .array([])]
        return switch access {
        case .open, .proof: .array([])
        case .scopeOrProof: [.object([:]), bearer]
        case .scope, .scopeOrRestricted, .scopeOrMetrics, .scopeOrUnixSocket: [bearer]
        }
    }

    private static func parameters(_ endpoint: Endpoint) -> [JSON] {
        let inPath = endpoint.path.parameterNames.map { name -> JSON in
            .object(["name": .string(name), "in": "path", "required": true, "schema": .object(["type": "string"])])
        }
        let headers = OperationHeaders(endpoint: endpoint)
        let isRead: Bool = endpoint.method == .get && headers.takesConditions
        let inQuery = (endpoint.queryParameters + (isRead ? [consistency] : [])).map { parameter -> JSON in
            .object([
                "name": .string(parameter.name), "in": "query", "description": .string(parameter.summary),
                "schema": .object(parameter.schema.json),
            ])
        }
        return inPath + inQuery + headers.parameters
    }

    private static let consistency = EndpointDocument.Parameter(
        name: "consistency", schema: .values(["local", "linearizable"]), summary: "With linearizable, the response reflects every acknowledged change.")

    private static func requestBody(_ fields: [Schema.Property], _ document: EndpointDocument) -> JSON {
        var properties = JSONObject()
        for field in fields { properties[field.name] = .object(schema(field, document.bodyType)) }
        var schema: JSONObject = ["type": "object"]
        if !fields.isEmpty {
            schema["properties"] = .object(properties)
        }
        schema["additionalProperties"] = .bool(document.unknownMembers == .ignored || document.bodyType == .form)
        if document.bodyType == .crl { schema = ["type": "string", "format": "binary"] }
        let required = fields.filter(\.isRequired).map(\.name)
        if !required.isEmpty { schema["required"] = .strings(required) }
        var media: JSONObject = ["schema": .object(schema)]
        media["example"] = OperationExample.all[document.id]?.request
        var content: JSONObject = [document.bodyType.rawValue: .object(media)]
        // Client generators omit an operation if they know none of its media types.
        if document.bodyType == .crl { content["application/octet-stream"] = .object(media) }
        var body: JSONObject = ["content": .object(content)]
        if !required.isEmpty { body["required"] = true }
        return .object(body)
    }

    /// Requests are published with their JSON types only. A 400 names the limit that a value exceeds.
    private static func schema(_ field: Schema.Property, _ type: EndpointDocument.BodyType) -> JSONObject {
        func name(of schema: Schema) -> JSON { schema.json["type"] ?? "object" }
        // In JSON null stands for a field that is left out, unless its description says otherwise.
        var schema: JSONObject = ["type": field.isRequired || type != .json ? name(of: field.schema) : [name(of: field.schema), "null"]]
        if case .array(let element) = field.schema { schema["items"] = ["type": name(of: element)] }
        // A generated client then takes a time object too. Other strings stay valid, because the server also accepts dates.
        if field.schema == .time { schema["anyOf"] = [.object(field.schema.json), ["type": schema["type"] ?? "string"]] }
        schema["description"] = field.summary.map(JSON.string)
        return schema
    }

    private static func response(_ status: Int, _ bodies: [OperationResponses.Body], headers: JSONObject, example: JSON?) -> JSON {
        var response: JSONObject = ["description": .string(meanings[status] ?? "Error")]
        if !headers.isEmpty { response["headers"] = .object(headers) }
        var content = JSONObject()
        for body in bodies {
            var schema: JSONObject = body.schema == .noJSON ? ["type": "string"] : body.schema.json
            if body.schema == .noJSON, !body.mediaType.hasPrefix("text/") { schema["format"] = "binary" }
            var media: JSONObject = ["schema": .object(schema)]
            media["example"] = example
            content[body.mediaType] = .object(media)
        }
        if !content.isEmpty { response["content"] = .object(content) }
        return .object(response)
    }

    private static let meanings = [
        101: "Switched to the WebSocket protocol", 200: "Done", 201: "Created", 202: "Operation created", 204: "No content", 304: "Not modified", 308: "Permanent redirect; see Location", 400: "Invalid request; the error gives the reason", 401: "Missing or invalid token",
        403: "Permission denied", 404: "Not found", 409: "Conflict with the current state; the error gives the reason", 412: "The resource has changed since it was read",
        413: "Request body too large", 415: "Unsupported Content-Type", 421: "This member cannot serve the request; the error gives the reason", 426: "Protocol upgrade required", 429: "Too many requests; see Retry-After", 503: "Temporarily unavailable; see Retry-After",
    ]
}
