import Bodies
import HTTPTypes
import JOSE

/// One route: who may use it, what it reads, and the work that only it does. Everything else
/// (parsing, authentication, authorisation, waiting for an index, headers, errors) is `APIHandler`'s.
///
/// It is a class, because copying its document retains dozens of references that all request loops share.
final class Endpoint: Sendable {
    let method: HTTPRequest.Method
    let path: PathPattern
    let document: EndpointDocument
    /// Of a body that an administrator announces, when the usual bound is too low.
    let adminBodyBytesMax: Int?
    let work: Work

    init(method: HTTPRequest.Method, path: PathPattern, document: EndpointDocument, adminBodyBytesMax: Int? = nil, work: Work) {
        self.method = method
        self.path = path
        self.document = document
        self.adminBodyBytesMax = adminBodyBytesMax
        self.work = work
    }

    var access: Access { document.access }

    enum Work: Sendable {
        /// `/auth/verify`, which `APIHandler` answers before it looks for an endpoint.
        case forwardAuth
        /// Answers from the view alone, inside the call.
        case plain(@Sendable (Exchange) throws(Problem) -> Answer)
        /// Waits for the cluster.
        case waiting(@Sendable (Exchange) async throws(Problem) -> Answer)
        /// Answers for as long as the caller listens, and asks meanwhile whether he still may.
        case streaming(@Sendable (Exchange, Later) async throws(Problem) -> Answer)
    }

    /// What becomes of a request that is answered for long. On the request's loop.
    struct Later: Sendable {
        /// Why its caller would be refused the scope now, if so.
        let refusal: @Sendable (StandardScope) -> Problem?
        /// Which events its caller may receive now.
        let eventAccess: @Sendable () -> EventAccess
        /// The same request, by what this member knows now.
        let exchange: @Sendable () -> Exchange
    }
}

/// A handler may throw any error. `plain`, `waiting` and `getStreaming` convert it to a `Problem`, and the other factories use them.
extension Endpoint {
    private static func plain(
        _ method: HTTPRequest.Method, _ path: String, _ document: EndpointDocument,
        _ answer: @escaping @Sendable (Exchange) throws -> Answer
    ) -> Endpoint {
        let work: @Sendable (Exchange) throws(Problem) -> Answer = { (exchange) throws(Problem) in
            do { return try answer(exchange) } catch { throw Problem(converting: error) }
        }
        return Endpoint(method: method, path: PathPattern(path), document: document, work: .plain(work))
    }

    /// For a handler that reads the body itself, or needs none.
    static func waiting(
        _ method: HTTPRequest.Method, _ path: String, _ document: EndpointDocument,
        _ answer: @escaping @Sendable (Exchange) async throws -> Answer
    ) -> Endpoint {
        let work: @Sendable (Exchange) async throws(Problem) -> Answer = { (exchange) async throws(Problem) in
            var nulls: NullFields?
            if method == .patch {
                nulls = try exchange.decodeBody { (json) throws(JSONFieldError) in NullFields(in: json, of: document) }
            }
            do {
                let result: Answer = try await answer(exchange)
                return nulls?.warning(in: result) ?? result
            } catch {
                throw Problem(converting: error)
            }
        }
        return Endpoint(method: method, path: PathPattern(path), document: document, work: .waiting(work))
    }

    static func getStreaming(
        _ path: String, _ document: EndpointDocument,
        _ answer: @escaping @Sendable (Exchange, Later) async throws -> Answer
    ) -> Endpoint {
        let work: @Sendable (Exchange, Later) async throws(Problem) -> Answer = { (exchange, later) async throws(Problem) in
            do { return try await answer(exchange, later) } catch { throw Problem(converting: error) }
        }
        return Endpoint(method: .get, path: PathPattern(path), document: document, work: .streaming(work))
    }

    static func get(
        _ path: String, _ document: EndpointDocument,
        _ answer: @escaping @Sendable (Exchange) throws -> Answer
    ) -> Endpoint {
        plain(.get, path, document, answer)
    }

    static func getWaiting(
        _ path: String, _ document: EndpointDocument,
        _ answer: @escaping @Sendable (Exchange) async throws -> Answer
    ) -> Endpoint {
        waiting(.get, path, document, answer)
    }

    /// The body is read whole, and unknown members are refused, before anything is done with it.
    static func post<Request>(
        _ path: String, _ document: EndpointDocument, reading request: Request.Type,
        _ answer: @escaping @Sendable (Exchange, Body<Request>) async throws -> Answer
    ) -> Endpoint {
        reading(.post, path, document, answer)
    }

    static func put<Request>(
        _ path: String, _ document: EndpointDocument, reading request: Request.Type,
        _ answer: @escaping @Sendable (Exchange, Body<Request>) async throws -> Answer
    ) -> Endpoint {
        reading(.put, path, document, answer)
    }

    static func patch<Request>(
        _ path: String, _ document: EndpointDocument, reading request: Request.Type,
        _ answer: @escaping @Sendable (Exchange, Body<Request>) async throws -> Answer
    ) -> Endpoint {
        reading(.patch, path, document, answer)
    }

    private static func reading<Request>(
        _ method: HTTPRequest.Method, _ path: String, _ document: EndpointDocument,
        _ answer: @escaping @Sendable (Exchange, Body<Request>) async throws -> Answer
    ) -> Endpoint {
        waiting(method, path, document.reading(Request.self)) { exchange in
            try await answer(exchange, try exchange.body(Request.self, document.unknownMembers))
        }
    }

    /// For bodies that a type of a lower layer reads, unknown members and all.
    static func postJSON<Message>(
        _ path: String, _ document: EndpointDocument,
        parsing parse: @escaping @Sendable (JSON) throws(JSONFieldError) -> Message,
        _ answer: @escaping @Sendable (Exchange, Message) async throws -> Answer
    ) -> Endpoint {
        waiting(.post, path, document) { exchange in try await answer(exchange, try exchange.decodeBody(parse)) }
    }

    static func postPlain<Request>(
        _ path: String, _ document: EndpointDocument, reading request: Request.Type,
        _ answer: @escaping @Sendable (Exchange, Body<Request>) throws -> Answer
    ) -> Endpoint {
        plain(.post, path, document.reading(Request.self)) { exchange in
            try answer(exchange, try exchange.body(Request.self, document.unknownMembers))
        }
    }

    /// OAuth 2 has parameters that a server does not know ignored (RFC 6749 §3.2).
    static func postForm(
        _ path: String, _ document: EndpointDocument,
        _ answer: @escaping @Sendable (Exchange, FormBody) throws -> Answer
    ) -> Endpoint {
        plain(.post, path, document) { exchange in try answer(exchange, try FormBody(exchange.request)) }
    }

    static func postFormWaiting(
        _ path: String, _ document: EndpointDocument,
        _ answer: @escaping @Sendable (Exchange, FormBody) async throws -> Answer
    ) -> Endpoint {
        waiting(.post, path, document) { exchange in try await answer(exchange, try FormBody(exchange.request)) }
    }

    static func delete(
        _ path: String, _ document: EndpointDocument,
        _ answer: @escaping @Sendable (Exchange) async throws -> Answer
    ) -> Endpoint {
        waiting(.delete, path, document, answer)
    }

    var isUnderAPI: Bool { path.segments.first == .literal("1.0") }

    var isOAuth: Bool { path.segments.first == .literal("oauth2") }

    var isRPC: Bool { path.segments.first == .literal("rpc") }

    /// What is the same for everybody, and no part of the API.
    var isPublicDocument: Bool { method == .get && access == .open && !isUnderAPI && path.template != ConsoleSignIn.path }

    var tokenPlacement: BearerToken.Placement { isUnderAPI ? .underAPI : isRPC ? .rpc : .headerOnly }

    func acceptingLongBodies(_ bytesMax: Int) -> Endpoint {
        Endpoint(method: method, path: path, document: document, adminBodyBytesMax: bytesMax, work: work)
    }
}

extension EndpointDocument {
    fileprivate func reading(_ request: (some Fields).Type) -> EndpointDocument {
        var copy = self
        if !request.requestProperties.isEmpty { copy.body = request.requestProperties }
        return copy
    }
}
