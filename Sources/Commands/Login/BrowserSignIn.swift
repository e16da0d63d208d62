import EventLoop
import HTTP
import HTTPTypes
import SignIn

/// Signs in with a browser on this machine, which delivers the provider's response to a loopback port (RFC 8252 §7.3).
struct BrowserSignIn {
    /// How long to wait for the user to sign in.
    static let timeout: Duration = .seconds(300)

    let provider: SignInProvider
    /// Zero selects any free port.
    let port: UInt16

    func tokens(by client: ProviderClient, at document: ProviderDocument, on loop: EventLoop)
        async throws(CommandFailure) -> ProviderTokens
    {
        let redirects = AsyncStream.makeStream(of: [UInt8].self, bufferingPolicy: .bufferingOldest(1))
        let server = HTTPServer(loops: [loop]) { _ in RedirectPage(queries: redirects.continuation) }
        let address: SocketAddress
        do throws(EventLoopError) {
            address = try await server.listen(.clear(.loopback(port: port)))
        } catch {
            throw .refused("cannot listen on a local port for the browser redirect: \(error)")
        }
        let grant = CodeGrant.begin(redirect: "http://\(address)/")
        let result: Result<ProviderTokens, CommandFailure>
        do throws(CommandFailure) {
            let location = try ProviderSession.convertingErrors(of: provider) { () throws(SignInError) in
                try grant.location(at: document, for: provider)
            }
            try invite(to: location, address)
            let waiting = Waiting("waiting for you to sign in", atMost: Self.timeout)
            let query = await waiting.first(of: redirects.stream, ending: redirects.continuation)
            result = .success(try await tokens(forRedirect: query, to: grant, by: client, at: document))
        } catch {
            result = .failure(error)
        }
        // The grace period lets the browser receive the whole page.
        await server.stop(grace: .seconds(1))
        return try result.get()
    }

    /// Opens the authorization URL in a browser if there is one, and prints it.
    private func invite(to location: String, _ address: SocketAddress) throws(CommandFailure) {
        if Terminal.openBrowser(location) {
            Terminal.error(
                "sign in to \(Table.printable(provider.name)) in the browser window. If no window opens, visit:\n\(location)"
            )
        } else {
            Terminal.error(
                "to sign in to \(Table.printable(provider.name)), open this URL in a browser on this machine:\n\(location)"
            )
            if let port = address.port, Terminal.environment("SSH_CONNECTION") != nil {
                Terminal.error(
                    "to use a browser on another machine, first forward the port: ssh -L \(port):127.0.0.1:\(port) \(Terminal.hostName)"
                )
            }
        }
    }

    /// - Parameter query: Nil if the browser was not redirected in time.
    private func tokens(
        forRedirect query: [UInt8]?, to grant: CodeGrant, by client: ProviderClient, at document: ProviderDocument
    ) async throws(CommandFailure) -> ProviderTokens {
        do throws(SignInError) {
            guard let query else { throw .expired }
            guard let items = try? QueryItems(form: query) else { throw .notAsked }
            let tokens = try await client.tokens(
                by: grant.form(code: try grant.code(in: items, from: provider)), at: document)
            try grant.check(try tokens.requireIDToken(), from: provider)
            return tokens
        } catch {
            throw ProviderSession.failure(error, at: provider)
        }
    }
}

/// Captures the query string of the authorization response. The page does not echo any of it.
private struct RedirectPage: RequestHandler {
    let queries: AsyncStream<[UInt8]>.Continuation

    func handle(_ request: IncomingRequest) -> Reply {
        // Browsers also request a favicon.
        guard request.method == .get, request.head.path == "/", let query = request.head.query, query.contains("state=")
        else {
            return .now(
                OutgoingResponse(status: .notFound, contentType: "text/plain", text: "Not found.\n"))
        }
        queries.yield(Array(query.utf8))
        let fields: HTTPFields = [
            .cacheControl: "no-store", .contentSecurityPolicy: "default-src 'none'",
            HTTPField.Name("Referrer-Policy")!: "no-referrer",
            .xContentTypeOptions: "nosniff",
        ]
        return .now(
            OutgoingResponse(
                status: .ok, contentType: "text/plain; charset=utf-8", fields: fields,
                text: "You can close this window and return to the terminal where you ran `credence login`.\n"))
    }

    func refusal(_ error: HTTPParseError) -> OutgoingResponse {
        OutgoingResponse(
            status: error.status, contentType: "text/plain", text: "This request is not a valid sign-in response.\n")
    }
}
