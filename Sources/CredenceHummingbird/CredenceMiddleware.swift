#if Hummingbird
    public import CredenceClient
    import HTTPTypes
    public import Hummingbird
    import Logging

    /// Admits only requests with a valid bearer token, and stores the caller in the request context.
    ///
    /// It responds with 401 to a missing or invalid token, with 403 to a wrong audience or a missing scope, and with
    /// 503 if no member can decide. Like all Hummingbird middleware, it protects only the routes that are added after it.
    ///
    /// ```swift
    /// let router = Router(context: BasicCredenceRequestContext.self)
    /// router.group("reports")
    ///     .add(middleware: CredenceMiddleware(credence, audience: "reports.example", scopes: ["reports"]))
    ///     .get { _, context in "Hello, \(try context.requireCaller().subject)" }
    /// ```
    public struct CredenceMiddleware<Context: CredenceRequestContext>: RouterMiddleware {
        private let client: CredenceClient
        private let audience: String?
        private let scopes: [String]
        private let claims: [String]

        /// Creates the middleware.
        ///
        /// - Parameters:
        ///   - client: The client that verifies the tokens.
        ///   - audience: The audience of your service. Pass nil to accept tokens that were issued for any service.
        ///   - scopes: The scopes that a token must have.
        ///   - claims: The names of the claims that your handlers need.
        public init(_ client: CredenceClient, audience: String?, scopes: [String] = [], claims: [String] = []) {
            self.client = client
            self.audience = audience
            self.scopes = scopes
            self.claims = claims
        }

        /// Verifies the request's token, and calls `next` only if a member accepts it.
        @concurrent public func handle(
            _ request: Request, context: Context, next: @concurrent (Request, Context) async throws -> Response
        ) async throws -> Response {
            switch try await verify(request, logger: context.logger) {
            case .accepted(let caller):
                var context: Context = context
                context.caller = caller
                return try await next(request, context)
            case .rejected(let rejection):
                throw HTTPError(rejection)
            }
        }

        private func verify(_ request: Request, logger: Logger) async throws -> CredenceClient.Verification {
            do {
                return try await client.verify(
                    headers: request.headers, audience: audience, scopes: scopes, claims: claims)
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
