#if Hummingbird
    public import CredenceClient
    import HTTPTypes
    public import Hummingbird
    import Logging

    /// Admits only requests with a valid bearer token, and stores the caller in the request context.
    ///
    /// It responds with 401 to a missing or invalid token, with 403 to a missing audience, scope or project, and with
    /// 503 if no member can decide. Like all Hummingbird middleware, it protects only the routes that are added after it.
    ///
    /// A response without a known length is a stream. The middleware aborts it when the token stops being valid.
    ///
    /// ```swift
    /// let router = Router(context: BasicCredenceRequestContext.self)
    /// router.group("orders")
    ///     .add(middleware: CredenceMiddleware(credence, audience: "api.example", scopes: ["orders:read"]))
    ///     .get { _, context in "Hello, \(try context.requireCaller().subject)" }
    /// ```
    public struct CredenceMiddleware<Context: CredenceRequestContext>: RouterMiddleware {
        private struct RequiredProject: Sendable {
            let name: String
            let verifier: any CredenceProjectVerifying
        }

        private let verifier: any CredenceVerifying
        private let audience: String?
        private let project: RequiredProject?
        private let scopes: [String]
        private let claims: [String]

        /// Creates the middleware. It stops the program if the audience, a scope or a claim name is malformed.
        ///
        /// - Parameters:
        ///   - client: The client that verifies the tokens.
        ///   - audience: The audience of your service. Nil rejects every token for a service, and `"**"` accepts any audience.
        ///   - scopes: The scopes that a token must have.
        ///   - claims: The names of the claims that your handlers need.
        public init(_ client: CredenceClient, audience: String?, scopes: [String] = [], claims: [String] = []) {
            self.init(client as any CredenceVerifying, audience: audience, scopes: scopes, claims: claims)
        }

        /// Creates the middleware with another verifier, such as a test double.
        public init(
            _ verifier: any CredenceVerifying, audience: String?, scopes: [String] = [], claims: [String] = []
        ) {
            self.init(verifier: verifier, audience: audience, project: nil, scopes: scopes, claims: claims)
        }

        /// Creates a middleware that also requires a project. A token must have it, or come from an unrestricted
        /// certificate.
        public init(
            _ verifier: any CredenceProjectVerifying, audience: String?, project: String, scopes: [String] = [],
            claims: [String] = []
        ) {
            let required = RequiredProject(name: project, verifier: verifier)
            self.init(verifier: verifier, audience: audience, project: required, scopes: scopes, claims: claims)
        }

        private init(
            verifier: any CredenceVerifying, audience: String?, project: RequiredProject?, scopes: [String],
            claims: [String]
        ) {
            do {
                try CredenceClient.checkRequirements(
                    audience: audience, project: project?.name, scopes: scopes, claims: claims)
            } catch {
                // The initializer cannot throw, and no request could ever succeed.
                fatalError("CredenceMiddleware is misconfigured: \(error)")
            }
            self.verifier = verifier
            self.audience = audience
            self.project = project
            self.scopes = scopes
            self.claims = claims
        }

        /// Verifies the request's token, and calls `next` only if a member accepts it.
        @concurrent public func handle(
            _ request: Request, context: Context, next: @concurrent (Request, Context) async throws -> Response
        ) async throws -> Response {
            guard let token = CredenceClient.bearerToken(in: request.headers) else {
                throw HTTPError(CredenceClient.Rejection(.malformed))
            }
            guard !token.isEmpty else { throw HTTPError(CredenceClient.Rejection(.missingToken)) }
            switch try await verify(token, logger: context.logger) {
            case .accepted(let caller):
                var context: Context = context
                context.caller = caller
                var response: Response = try await next(request, context)
                if response.body.contentLength == nil {
                    response.body = watching(response.body, token: token, logger: context.logger)
                }
                return response
            case .rejected(let rejection):
                throw HTTPError(rejection)
            }
        }

        /// An error from a body closes the connection, so the client can tell that the response is incomplete.
        private func watching(_ body: ResponseBody, token: String, logger: Logger) -> ResponseBody {
            ResponseBody { writer in
                let writer = CancellableWriter(writer)
                do {
                    try await whileValid(token) { _ in try await body.write(writer) }
                } catch let rejection as CredenceClient.Rejection {
                    logger.info(
                        "aborted a stream whose token was rejected", metadata: ["reason": "\(rejection.reason)"])
                    throw rejection
                } catch let error as CredenceError {
                    logger.warning("aborted a stream whose token cannot be verified", metadata: ["error": "\(error)"])
                    throw error
                }
            }
        }

        private func whileValid(
            _ token: String, _ body: @escaping @Sendable (CredenceClient.Caller) async throws -> Void
        ) async throws {
            guard let project else {
                return try await verifier.whileValid(token, audience: audience, scopes: scopes, claims: [], body)
            }
            try await project.verifier.whileValid(
                token, audience: audience, project: project.name, scopes: scopes, claims: [], body)
        }

        private func verify(_ token: String, logger: Logger) async throws -> CredenceClient.Verification {
            do {
                guard let project else {
                    return try await verifier.verify(token, audience: audience, scopes: scopes, claims: claims)
                }
                return try await project.verifier.verify(
                    token, audience: audience, project: project.name, scopes: scopes, claims: claims)
            } catch let error as CredenceError {
                logger.warning("cannot verify a bearer token", metadata: ["error": "\(error)"])
                guard error.code == .unavailable else { throw HTTPError(.internalServerError) }
                throw HTTPError(.serviceUnavailable, headers: [.retryAfter: "1"])
            }
        }
    }

    extension HTTPError {
        init(_ rejection: CredenceClient.Rejection) {
            self.init(rejection.status, headers: [.wwwAuthenticate: rejection.challenge])
        }
    }
#endif
