import Bodies
import HTTPTypes

/// The statuses that an endpoint may respond with, and the body of each. The OpenAPI document and the API tests both use it.
struct OperationResponses {
    struct Body {
        let mediaType: String
        let schema: Schema

        static func json(_ schema: Schema) -> Body { Body(mediaType: "application/json", schema: schema) }
    }

    let endpoint: Endpoint

    /// The statuses that the endpoint declares, and those that any endpoint of its kind may return.
    var statuses: Set<Int> {
        // Any unauthenticated request that waits for an index or for the leader is rate-limited.
        var statuses: Set<Int> = Set(endpoint.document.statuses).union([400, 429, 503])
        if case .forwardAuth = endpoint.work { return statuses }
        // Cross-site requests are rejected even where no credential is required.
        if !endpoint.isPublicDocument { statuses.insert(403) }
        if endpoint.access != .open, !endpoint.isUnderAPI { statuses.insert(401) }
        if !endpoint.path.parameterNames.isEmpty { statuses.insert(404) }
        // A list conflicts when the item named by `after` no longer exists.
        if endpoint.method != .get || endpoint.document.query.contains(where: { $0.name == "after" }) {
            statuses.insert(409)
        }
        if endpoint.document.body != nil { statuses.formUnion([413, 415]) }
        if OperationHeaders(endpoint: endpoint).takesCluster { statuses.insert(421) }
        // The console can be turned off.
        if endpoint.document.tag == .console { statuses.insert(404) }
        return statuses
    }

    /// One body for each media type. The list is empty if a response with this status has no body.
    func bodies(of status: Int) -> [Body] {
        let alternative: String? = (200...202).contains(status) ? endpoint.document.alternativeType : nil
        return [usualBody(of: status), alternative.map { Body(mediaType: $0, schema: .noJSON) }].compactMap(\.self)
    }

    private func usualBody(of status: Int) -> Body? {
        let document: EndpointDocument = endpoint.document
        switch status {
        case 200...202:
            if let type: String = document.plainType ?? document.streamType {
                return Body(mediaType: type, schema: .noJSON)
            }
            let result: Schema = document.result
            guard result != .noJSON else { return nil }
            let isEnveloped: Bool = endpoint.isUnderAPI || endpoint.path.segments.isEmpty
            return .json(isEnveloped ? Envelope.schema(of: result, operationID: document.id) : result)
        // Forest and Lotus also send no body.
        case 401 where endpoint.isRPC && endpoint.method == .post: return nil
        case 400...: return .json(document.error ?? (endpoint.isOAuth ? OAuthErrorFields.schema : Envelope.errorSchema))
        default: return nil
        }
    }
}
