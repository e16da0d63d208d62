import Bodies
import Cluster
import Crypto
import HTTP
import HTTPTypes
import HashTreeCollections
import JOSE
import Tokens
import TrustStore

/// The endpoints outside `/1.0` that require no credential.
enum PublicEndpoints {
    static let all: [Endpoint] =
        [
            .get(
                "/.well-known/jwks.json",
                EndpointDocument(
                    id: "getJWKS", tag: .discovery, access: .open, availability: .inPlaintext,
                    result: JWKSFields.schema,
                    summary: "Get the public signing keys as a JWKS (RFC 7517)", statuses: [200, 304])
            ) {
                (exchange) throws(Problem) in
                keySet(exchange)
            },
            .get(
                "/healthz",
                EndpointDocument(
                    id: "getLiveness", tag: .monitoring, access: .open, availability: [.inPlaintext, .whileJoining],
                    result: HealthFields.schema,
                    summary: "Liveness check: succeeds while the process is running")
            ) {
                (_) throws(Problem) in
                health("ok")
            },
            .get(
                "/readyz",
                EndpointDocument(
                    id: "getReadiness", tag: .monitoring, access: .open, availability: [.inPlaintext, .whileJoining],
                    result: HealthFields.schema,
                    summary: "Readiness check: succeeds while this member can verify tokens", statuses: [200, 503]),
                ready
            ),
            .get(
                "/openapi.json",
                EndpointDocument(
                    id: "getOpenAPIDocument", tag: .discovery, access: .open, availability: .whileJoining,
                    result: .anyObject,
                    summary: "Get this OpenAPI document", statuses: [200, 304])
            ) {
                (_) throws(Problem) in
                Answer(status: .ok, body: .plain(OpenAPIDocument.encoded, contentType: "application/json")).tagged(
                    OpenAPIDocument.tag)
            },
        ] + tokenChecks + certificateChecks

    private static let tokenChecks: [Endpoint] =
        ForwardAuth.methods.map { verification($0, at: ForwardAuth.path, verifying) }
        + ForwardAuth.methods.map { verification($0, at: ForwardAuth.envoyPath, verifyingForEnvoy) }
        + ForwardAuth.methods.map { verification($0, at: ForwardAuth.envoyProjectPath, verifyingProjectForEnvoy) }

    private static let certificateChecks: [Endpoint] = ForwardAuth.methods.flatMap { method in
        [
            verification(method, at: CertificateAuth.path, checkingCertificate),
            verification(method, at: CertificateAuth.envoyPath, checkingCertificateForEnvoy),
            verification(method, at: CertificateAuth.boundPath, verifyingBoundToken),
        ]
    }

    /// The route is in the table only for the OpenAPI document. `APIHandler` serves it before it consults the table.
    private static func verification(_ method: HTTPRequest.Method, at path: String, _ document: EndpointDocument)
        -> Endpoint
    {
        var document: EndpointDocument = document
        // Operation IDs must be unique, so the method is appended: `forwardAuthGet`.
        document.id += method.rawValue.prefix(1) + method.rawValue.dropFirst().lowercased()
        return Endpoint(
            method: method, path: PathPattern(path), document: document, work: .forwardAuth)
    }

    private static let verifying = EndpointDocument(
        id: "forwardAuth", tag: .verification, access: .open, availability: .inPlaintext, result: .noJSON,
        summary: "Verify the bearer token of this request (forward auth for proxies)",
        query: [
            EndpointDocument.Parameter(name: "scope", summary: "Required scopes, separated by spaces."),
            EndpointDocument.Parameter(name: "audience", summary: "Required audience (aud)."),
            EndpointDocument.Parameter(name: "project", summary: TokenCheckFields.projectSummary),
            EndpointDocument.Parameter(
                name: "from",
                summary:
                    "Other places to read the token or API key from: basic (the password of HTTP Basic authentication), x-api-key (that header), or both separated by a comma."
            ),
            EndpointDocument.Parameter(
                name: "claims",
                summary:
                    "Names of up to \(RequestLimits.claimsMax) claims to return in X-Auth-Claims, separated by spaces."
            ),
        ],
        statuses: [200, 401, 403, 503])

    private static let verifyingForEnvoy = EndpointDocument(
        id: "envoyAuth", tag: .verification, access: .open, availability: .inPlaintext, result: .noJSON,
        summary:
            "Verify the bearer token for Envoy's ext_authz, ignoring the rest of the path and the query. The Credence-Scope and Credence-Audience headers set the required scopes and audience, and Credence-Claims names the claims to return",
        statuses: [200, 401, 403, 503])

    private static let verifyingProjectForEnvoy = EndpointDocument(
        id: "envoyProjectAuth", tag: .verification, access: .open, availability: .inPlaintext, result: .noJSON,
        summary: "Verify the bearer token as /auth/envoy does, and require the project in the Credence-Project header",
        statuses: [200, 401, 403, 503])

    private static let checkingCertificate = EndpointDocument(
        id: "certificateAuth", tag: .verification, access: .open, availability: .inPlaintext, result: .noJSON,
        summary: "Check the client certificate that a proxy forwards in the request header that the path names",
        query: [
            EndpointDocument.Parameter(
                name: "project",
                summary:
                    "Project that a restricted certificate must have. Without it, only an unrestricted certificate passes."
            ),
            EndpointDocument.Parameter(
                name: "name", schema: .values(["upn"]),
                summary:
                    "Set to upn to get the user principal name in X-Auth-Name. A client gets 403 unless a trusted CA has certified exactly one."
            ),
        ],
        statuses: [200, 401, 403, 503])

    private static let checkingCertificateForEnvoy = EndpointDocument(
        id: "envoyCertificateAuth", tag: .verification, access: .open, availability: .inPlaintext, result: .noJSON,
        summary:
            "Check the client certificate in the Client-Cert header for Envoy's ext_authz, ignoring the rest of the path and the query. The Credence-Project header sets the required project. Without it, only an unrestricted certificate passes",
        statuses: [200, 401, 403, 503])

    private static let verifyingBoundToken = EndpointDocument(
        id: "boundTokenAuth", tag: .verification, access: .open, availability: .inPlaintext, result: .noJSON,
        summary:
            "Verify the bearer token, which must be bound to the client certificate in the request header that the path names",
        query: verifying.query, statuses: [200, 401, 403, 503])

    private static func keySet(_ exchange: Exchange) -> Answer {
        let keySet = exchange.settings.keySets.keySet(
            of: exchange.state, at: exchange.view.index, now: exchange.member.time.roughSeconds)
        return Answer(status: .ok, body: .plain(keySet.body, contentType: "application/json"))
            .tagged(keySet.tag)
            .with(.cacheControl, "public, max-age=\(keySetSecondsMax)")
    }

    /// A cache accepts a revoked key for this long.
    private static let keySetSecondsMax: Int64 = 60

    /// A member that cannot write still verifies tokens. It is ready only if no quorum of other voters can write either.
    /// A fault of the member is reported before staleness, because the staleness is only a consequence of the fault.
    static func ready(_ exchange: Exchange) throws(Problem) -> Answer {
        guard !exchange.settings.shutdown.hasBegun else {
            throw .unavailable(.shuttingDown, "this member is about to stop; send new requests to another member")
        }
        let freshness = exchange.member.freshness(of: exchange.view)
        switch Readiness(of: exchange.member, in: exchange.view) {
        case .outOfService(let trouble):
            var problem = outOfService(because: trouble, exchange)
            if let cause = exchange.member.haltCause {
                problem.metadata = [HaltCause.fieldName: .string(cause.rawValue)]
            }
            throw problem
        case .belowFloor:
            throw .unavailable(
                .memberStale,
                "this member's state is at feature level \(exchange.state.featureLevel), and it serves from level \(TrustState.featureLevelMin); "
                    + "the level rises once a voter runs version \(CredenceVersion.text), and a majority of the voters supports that level"
            )
        case .stale:
            let why =
                freshness.ageMilliseconds.map { "has not been confirmed up to date for \($0) ms" }
                ?? "has not been confirmed up to date since the member started"
            throw .unavailable(.memberStale, "this member's state \(why)")
        case .clockUnsure: throw .clockUnsure
        case .notReachable:
            throw .unavailable(.notReachable, "other voters have not connected to this member since it started")
        case .ready: break
        }
        if let warning = StalenessWarning(freshness) {
            return health("ready", warning: warning.text).with(.warning, warning.value)
        }
        guard exchange.member.trouble == nil else {
            return health("ready", warning: "this member cannot write to its disk, so changes fail")
        }
        return health("ready")
    }

    /// The details can include local paths, so only trusted callers see them.
    private static func outOfService(because trouble: String, _ exchange: Exchange) -> Problem {
        let retrySeconds = 5
        if exchange.caller.isTrusted { return .unavailable(.outOfService, trouble, retryAfterSeconds: retrySeconds) }
        if exchange.member.isSuperseded {
            return .unavailable(.outOfService, Member.supersededSummary, retryAfterSeconds: retrySeconds)
        }
        return .unavailable(withoutCode: ErrorCode.outOfService.rawValue, retryAfterSeconds: retrySeconds).with(
            .outOfService)
    }

    private static func health(_ status: String, warning: String? = nil) -> Answer {
        .json(
            Body<HealthFields> {
                $0.status = status
                $0.warning = warning
            }.json)
    }
}
