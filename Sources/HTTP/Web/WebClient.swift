package import Crypto
package import EventLoop
package import HTTPTypes
internal import Synchronization
internal import TLS

/// An HTTP client for external servers such as identity providers. It uses TLS and verifies the server by CA and host
/// name. `WebURL` decides where plain HTTP is allowed.
///
/// It follows redirects only where its caller allows them. It keeps no connections or cookies, and sends nothing but the
/// request.
package struct WebClient: Sendable {
    /// Covers the name lookup, connection, handshake, request and response.
    package static let timeoutDefault: Duration = .seconds(10)
    package static let bodyBytesMaxDefault = 1 << 20
    package static let redirectsMax = 3

    private let loop: EventLoop
    private let anchors: TrustAnchors
    private let proxies: ProxySettings
    private let timeout: Duration
    private let bodyBytesMax: Int
    private let now: @Sendable () -> Int64

    /// - Parameters:
    ///   - anchors: The trusted CAs, either configured ones or `TrustAnchors.ofSystem()`, which should be created once.
    ///   - bodyBytesMax: The maximum size of a response body.
    ///   - now: Returns Unix seconds, for checking certificate validity.
    package init(
        loop: EventLoop, anchors: TrustAnchors, proxies: ProxySettings = .direct,
        timeout: Duration = Self.timeoutDefault,
        bodyBytesMax: Int = Self.bodyBytesMaxDefault,
        now: @escaping @Sendable () -> Int64
    ) {
        self.loop = loop
        self.anchors = anchors
        self.proxies = proxies
        self.timeout = timeout
        self.bodyBytesMax = bodyBytesMax
        self.now = now
    }

    /// Returns the body of a 200 response. Any other status is an error.
    package func get(_ url: WebURL, accept: String = "application/json") async throws(WebClientError) -> [UInt8] {
        let response = try await send(.get, url, fields: [.accept: accept])
        guard response.status == .ok else { throw .status(response.status.code) }
        return response.body
    }

    /// Like `get`, but follows redirects within the origin of `url`. Another origin is not the one that the operator chose to trust.
    package func getFollowingRedirects(_ url: WebURL) async throws(WebClientError) -> [UInt8] {
        let response: ClientResponse = try await get(url) { _ in
            [.accept: "application/json"]
        } redirect: { (url, location) throws(WebClientError) in
            try url.sameOriginRedirect(to: location)
        }.response
        guard response.status == .ok else { throw .status(response.status.code) }
        return response.body
    }

    /// Returns the first response that is not a redirect, and its URL. The timeout covers all requests together.
    ///
    /// - Parameters:
    ///   - fields: Returns the header fields for a URL.
    ///   - redirect: Returns the next URL for a `Location`, or throws if the redirect must not be followed.
    package func get(
        _ first: WebURL, fields: (WebURL) -> HTTPFields,
        redirect: (WebURL, _ location: String) throws(WebClientError) -> WebURL
    ) async throws(WebClientError) -> (url: WebURL, response: ClientResponse) {
        let deadline: MonotonicInstant = .now() + timeout
        var url: WebURL = first
        for _ in 0...Self.redirectsMax {
            let remaining: Duration = deadline - .now()
            guard remaining > .zero else { throw .timedOut(after: timeout) }
            let response = try await response(.get, url, fields: fields(url), body: .none, within: remaining)
            let isRedirect: Bool = response.status.kind == .redirection && response.status != .notModified
            guard isRedirect, let location: String = response.fields[.location] else { return (url, response) }
            url = try redirect(url, location)
        }
        throw .redirectNotFollowed
    }

    /// Posts an `application/x-www-form-urlencoded` form. Returns a response with any status except a redirect.
    package func post(
        _ form: [(name: String, value: String)], to url: WebURL, fields: HTTPFields = [:]
    ) async throws(WebClientError) -> ClientResponse {
        var fields = fields
        fields[.contentType] = "application/x-www-form-urlencoded"
        fields[.accept] = "application/json"
        return try await send(.post, url, fields: fields, body: .bytes(Array(PercentEncoding.form(form).utf8)))
    }

    /// Returns a response with any status except a redirect.
    package func send(
        _ method: HTTPRequest.Method, _ url: WebURL, fields: HTTPFields = [:], body: ClientRequest.Body = .none
    ) async throws(WebClientError) -> ClientResponse {
        let response = try await response(method, url, fields: fields, body: body, within: timeout)
        guard response.status.kind != .redirection else { throw .redirected(status: response.status.code) }
        return response
    }

    private func response(
        _ method: HTTPRequest.Method, _ url: WebURL, fields: HTTPFields, body: ClientRequest.Body,
        within timeout: Duration
    ) async throws(WebClientError) -> ClientResponse {
        var request = ClientRequest(method: method, target: url.target, fields: fields, body: body)
        // Without this header, a server may use any content coding (RFC 9110 §12.5.3).
        request.fields[.acceptEncoding] = "identity"
        request.fields[.userAgent] = "credence"
        let judge = ServerJudge(anchors: anchors, host: url.host, now: now)
        let response: ClientResponse
        do throws(HTTPClientError) {
            response = try await HTTPClient(loop: loop, bodyBytesMax: bodyBytesMax).send(
                request, to: endpoint(of: url, judge),
                through: proxies.proxy(host: url.host, port: url.port, isSecure: url.isSecure), timeout: timeout)
        } catch {
            throw reason(for: error, judge.flaw)
        }
        let coding = response.fields[.contentEncoding]?.lowercased() ?? ""
        let isCompressed: Bool = ["gzip", "deflate", "br", "zstd"].contains(coding)
        if response.status == .ok, isCompressed { throw .compressed }
        return response
    }

    private func endpoint(of url: WebURL, _ judge: ServerJudge) throws(HTTPClientError) -> HTTPEndpoint {
        guard url.isSecure else { return .clear(host: url.host, port: url.port) }
        do throws(TLSError) {
            let context: TLSContext = try .foreignServer(verification: .custom { judge.accepts($0) })
            return .tls(host: url.host, port: url.port, context, serverName: nil)
        } catch {
            throw .tls(error)
        }
    }

    private func reason(for error: HTTPClientError, _ flaw: ServerCertificateFlaw?) -> WebClientError {
        switch error {
        case .tls(let error): if let flaw { .certificate(flaw) } else { .tls(error) }
        case .unreachable(let error): .unreachable(error)
        case .timedOut: .timedOut(after: timeout)
        case .connectionLost: .connectionLost
        case .malformedResponse(.bodyTooLarge): .tooLarge(bytesMax: bodyBytesMax)
        case .malformedResponse(let error): .malformedResponse(error)
        case .invalidRequest: .invalidRequest
        }
    }
}

/// Verifies the server of one request and records why it was rejected, because the handshake error omits the reason.
private final class ServerJudge: Sendable {
    private let anchors: TrustAnchors
    private let host: String
    private let now: @Sendable () -> Int64
    private let lastFlaw = Mutex<ServerCertificateFlaw?>(nil)

    init(anchors: TrustAnchors, host: String, now: @escaping @Sendable () -> Int64) {
        self.anchors = anchors
        self.host = host
        self.now = now
    }

    var flaw: ServerCertificateFlaw? { lastFlaw.withLock { $0 } }

    func accepts(_ chain: [Certificate]) -> Bool {
        let flaw = anchors.flaw(ofServer: chain, named: host, at: now())
        lastFlaw.withLock { $0 = flaw }
        return flaw == nil
    }
}
