#if Hummingbird
    public import CredenceClient
    public import Hummingbird

    /// A request context in which ``CredenceMiddleware`` stores the caller.
    ///
    /// If your application has its own context, add this conformance. Otherwise use ``BasicCredenceRequestContext``.
    public protocol CredenceRequestContext: RequestContext {
        /// The verified caller, or nil on a route without the middleware.
        var caller: CredenceClient.Caller? { get set }
    }

    extension CredenceRequestContext {
        /// Returns the verified caller. On a route without the middleware, it throws an error with the status 401.
        public func requireCaller() throws -> CredenceClient.Caller {
            guard let caller else { throw HTTPError(CredenceClient.Rejection(.missingToken)) }
            return caller
        }
    }

    /// A request context that stores only the caller.
    public struct BasicCredenceRequestContext: CredenceRequestContext {
        /// Hummingbird's own storage.
        public var coreContext: CoreRequestContextStorage
        /// The verified caller, or nil on a route without the middleware.
        public var caller: CredenceClient.Caller?

        /// Creates the context for a new request.
        public init(source: ApplicationRequestContextSource) {
            coreContext = CoreRequestContextStorage(source: source)
        }
    }
#endif
