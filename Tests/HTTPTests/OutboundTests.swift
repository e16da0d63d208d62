import Crypto
import EventLoop
import Glibc
import HTTPTypes
import Notation
import Synchronization
import TLS
import Testing

@testable import HTTP

@Suite("Requests to external servers", .timeLimit(.minutes(30)))
struct OutboundTests {
    /// A server on loopback that records each request and sends a scripted response.
    private final class ScriptedServer: Sendable {
        let loop: EventLoop
        let requests = Mutex<[String]>([])

        init() throws { loop = try EventLoop(name: "scripted") }

        deinit { loop.shutdown() }

        /// - Parameter tunnel: where to relay the connection after the response.
        func listen(tunnel: SocketAddress? = nil, _ respond: @escaping @Sendable (String) -> String) async throws
            -> SocketAddress
        {
            let address: Result<SocketAddress, EventLoopError> = await withCheckedContinuation { continuation in
                loop.execute {
                    continuation.resume(
                        returning: Result { () throws(EventLoopError) in
                            try StreamListener.listen(on: .loopback(port: 0), loop: self.loop) { [weak self] stream in
                                self?.serve(stream, tunnel, respond)
                            }.localAddress
                        })
                }
            }
            return try address.get()
        }

        private func serve(_ stream: ByteStream, _ tunnel: SocketAddress?, _ respond: @escaping (String) -> String) {
            stream.onBytes = { [weak self] input in
                var bytes: [UInt8] = []
                for index in input.indices { bytes.append(input[index]) }
                let request = String(decoding: bytes, as: UTF8.self)
                self?.requests.withLock { $0.append(request) }
                guard let tunnel else { return stream.write(Array(respond(request).utf8)) }
                ByteStream.connect(to: tunnel, on: stream.loop, timeout: .seconds(60)) { result in
                    guard let server = try? result.get() else { return stream.close() }
                    stream.onBytes = { server.write($0) }
                    server.onBytes = { stream.write($0) }
                    server.resumeReading()
                    stream.write(Array(respond(request).utf8))
                }
            }
            stream.resumeReading()
        }

        func client(_ environment: [String: String] = [:], trusting anchors: [Certificate] = []) throws -> WebClient {
            WebClient(
                loop: loop, anchors: try TrustAnchors(anchors: anchors), proxies: ProxySettings { environment[$0] },
                timeout: .seconds(60), now: WallClock.nowSeconds)
        }
    }

    private static func response(_ status: Int, _ header: String = "X: y") -> String {
        "HTTP/1.1 \(status) Status\r\n\(header)\r\nContent-Length: 2\r\n\r\nok"
    }

    // MARK: - Proxies

    @Test(
        "NO_PROXY matches domains, addresses, ranges and ports",
        arguments: [
            ("*", "sso.example", true), ("example", "sso.example", true), (".example", "sso.example", true),
            ("*.example", "sso.example", true), ("a, SSO.example.", "sso.example", true),
            ("o.example", "sso.example", false), ("sso.example:443", "sso.example", true),
            ("sso.example:8443", "sso.example", false), ("10.0.0.0/8", "10.1.2.3", true),
            ("10.0.0.0/8", "11.1.2.3", false), ("2.3", "10.1.2.3", false), ("10.1.2.3:443", "10.1.2.3", true),
            ("fd00::1", "fd00::1", true), ("[fd00::1]:443", "fd00::1", true), (".,,", "sso.example", false),
        ])
    func exclusions(list: String, host: String, isDirect: Bool) {
        let settings = ProxySettings { ["HTTPS_PROXY": "proxy.example:3128", "NO_PROXY": list][$0] }
        #expect((settings.proxy(host: host, port: 443, isSecure: true) == nil) == isDirect)
    }

    @Test("each scheme has its own variable, and plain HTTP to loopback never uses a proxy")
    func selection() {
        func variable(_ names: Set<String>, host: String = "crl.example", isSecure: Bool) -> String? {
            ProxySettings { names.contains($0) ? "proxy.example" : nil }.proxy(host: host, port: 1, isSecure: isSecure)?
                .variable
        }
        #expect(variable(["HTTPS_PROXY", "https_proxy", "HTTP_PROXY"], isSecure: true) == "https_proxy")
        #expect(variable(["HTTP_PROXY"], isSecure: true) == nil)
        #expect(variable(["HTTPS_PROXY", "HTTP_PROXY"], isSecure: false) == "HTTP_PROXY")
        #expect(variable(["HTTPS_PROXY"], isSecure: false) == "HTTPS_PROXY")
        #expect(variable(["HTTP_PROXY"], host: "127.0.0.1", isSecure: false) == nil)
    }

    @Test("a proxy URL has an optional scheme, credentials and port")
    func proxyURLs() {
        func address(_ text: String) -> String? { ForwardProxy(text, variable: "V").address?.description }
        #expect(address("http://u:p@ss@proxy.example:3128/") == "proxy.example:3128")
        #expect(address("proxy.example") == "proxy.example:80")
        #expect(address("HTTP://[fd00::1]") == "[fd00::1]:80")
        for text in ["socks5://proxy.example", "https://proxy.example", "http://", "a b", "a:99999", "u:%zz@a"] {
            #expect(address(text) == nil, "\(text)")
        }
    }

    @Test("no proxy setting crashes the parser or adds a line to a request")
    func randomSettings() {
        let pieces = ["http://", "a", ":", "@", "[", "]", "::1", "/", "80", "%0d%0a", "\r\n", ".", "*", ",", "é", "?"]
        var generator = SplitMix64(seed: 46)
        for _ in 0..<2_000 {
            var text = ""
            for _ in 0..<6 {
                text += pieces[Int(generator.next() >> 60)]
            }
            _ = ProxySettings { _ in text }.proxy(host: "a", port: 80, isSecure: true)
            let proxy = ForwardProxy(text, variable: "V")
            let lineCount = proxy.connectRequest(host: "a", port: 1).count { $0 == 10 }
            #expect(lineCount == (proxy.authorization == nil ? 4 : 5), "\(text)")
        }
    }

    @Test("HTTPS goes through a tunnel, and the server's certificate is still verified")
    func tunnel() async throws {
        try await TestServer.run { test in
            let identity = try TestServer.makeIdentity("localhost")
            let context = try TLSContext.server(identity: identity, peerIdentity: nil, alpn: ["http/1.1"])
            let server = try await test.server.listen(.tls(.loopback(port: 0), context))
            let proxy = try ScriptedServer()
            let address = try await proxy.listen(tunnel: server) { _ in "HTTP/1.0 200 Connection established\r\n\r\n" }
            let environment = ["HTTPS_PROXY": "http://ann:p%40ss@\(address)"]
            let port = try #require(server.port)
            let url = try WebURL("https://localhost:\(port)/x")
            let body = try await proxy.client(environment, trusting: identity.chain).get(url)
            #expect(String(decoding: body, as: UTF8.self) == "GET /x tls - ")
            let request = try #require(proxy.requests.withLock { $0.first })
            #expect(request.hasPrefix("CONNECT localhost:\(port) HTTP/1.1\r\n"))
            #expect(request.contains("Proxy-Authorization: Basic YW5uOnBAc3M=\r\n"))
            await #expect(throws: WebClientError.certificate(.unknownAuthority)) {
                try await proxy.client(environment).get(url)
            }
        }
    }

    @Test("a proxy that fails is named in the error without its password, and is not bypassed")
    func proxyFailures() async throws {
        let proxy = try ScriptedServer()
        let address = try await proxy.listen { _ in Self.response(407) }
        let url = try WebURL("https://\(address)/")
        for (value, words) in [("http://a:secret@\(address)", "status 407"), ("socks5://a:secret@\(address)", "form")] {
            let error = await #expect(throws: WebClientError.self) {
                try await proxy.client(["HTTPS_PROXY": value]).get(url)
            }
            let text = error?.description ?? ""
            #expect(text.contains("HTTPS_PROXY") && text.contains(words) && !text.contains("secret"), "\(text)")
        }
        #expect(proxy.requests.withLock { $0.count } == 1)
    }

    @Test("plain HTTP is sent to the proxy with an absolute URL")
    func plainRequest() async throws {
        let proxy = try ScriptedServer()
        let address = try await proxy.listen { _ in Self.response(200) }
        let response = try await HTTPClient(loop: proxy.loop).send(
            ClientRequest(method: .get, target: "/ca.crl"), to: .clear(host: "crl.invalid", port: 80),
            through: ForwardProxy("a:b@\(address)", variable: "HTTP_PROXY"), timeout: .seconds(60))
        #expect(response.body == Array("ok".utf8))
        let request = try #require(proxy.requests.withLock { $0.first })
        #expect(
            request.hasPrefix("GET http://crl.invalid/ca.crl HTTP/1.1\r\nHost: crl.invalid\r\nProxy-Authorization: "))
    }

    // MARK: - Responses

    @Test("requests ask for no compression, and a compressed response is reported as such")
    func compression() async throws {
        let server = try ScriptedServer()
        let address = try await server.listen { _ in Self.response(200, "Content-Encoding: gzip") }
        await #expect(throws: WebClientError.compressed) { try await server.client().get(WebURL("http://\(address)/")) }
        #expect(server.requests.withLock { $0.first }?.contains("Accept-Encoding: identity\r\n") == true)
    }

    @Test(
        "an invalid response is reported with its cause",
        arguments: [
            ("SSH-2.0-x\r\n", "it does not start with an HTTP/1 status line; check the port"),
            ("HTTP/1.1 200 OK\r\nX\r\n", "malformed header line"),
            ("HTTP/1.1 200 OK\r\n" + String(repeating: "X: y\r\n", count: 101), "too many headers"),
            ("HTTP/1.1 200 OK\r\nContent-Length: 1, 2\r\n\r\n", "conflicting Content-Length values"),
        ])
    func invalidResponse(response: String, cause: String) async throws {
        let server = try ScriptedServer()
        let address = try await server.listen { _ in response }
        let direct = await #expect(throws: WebClientError.self) {
            try await server.client().get(WebURL("http://\(address)/"))
        }
        #expect(direct?.description == "the response is not valid HTTP: \(cause)")
    }

    @Test("a proxy's invalid response is reported with its cause")
    func invalidProxyResponse() async throws {
        let proxy = try ScriptedServer()
        let address = try await proxy.listen { _ in "HTTP/1.1 200 OK\r\nX\r\n" }
        let error = await #expect(throws: WebClientError.self) {
            try await proxy.client(["HTTPS_PROXY": "\(address)"]).get(WebURL("https://sso.invalid/"))
        }
        #expect(error?.description.contains("not valid HTTP: malformed header line") == true)
    }

    @Test("a limited number of redirects is followed")
    func redirects() async throws {
        let server = try ScriptedServer()
        let address = try await server.listen { request in
            let hops = Int(request.dropFirst("GET /".count).prefix(1)) ?? 0
            return hops == 0 ? Self.response(200) : Self.response(301, "Location: /\(hops - 1)")
        }
        let client = try server.client()
        #expect(
            try await client.getFollowingRedirects(WebURL("http://\(address)/\(WebClient.redirectsMax)")).count == 2)
        await #expect(throws: WebClientError.redirectNotFollowed) {
            try await client.getFollowingRedirects(WebURL("http://\(address)/\(WebClient.redirectsMax + 1)"))
        }
    }

    @Test("a redirect must stay within the origin")
    func redirectTargets() throws {
        let url = try WebURL("https://sso.example/a/b?q=/")
        for (location, target) in [
            ("/c", "/c"), ("c", "/a/c"), ("?r", "/a/b?r"), ("//sso.example/c", "/c"),
            ("https://SSO.example:443/c", "/c"),
        ] {
            #expect(try url.sameOriginRedirect(to: location).target == target)
        }
        for location in [
            "//other.example/", "https://sso.example:8443/", "http://sso.example/",
            "https://sso.example@other.example/",
            "https://sso.example.other.example/", "javascript:x",
        ] {
            #expect(throws: WebClientError.self, "\(location)") { try url.sameOriginRedirect(to: location) }
        }
        #expect(throws: WebClientError.redirectRejected(rule: WebURLFlaw.badPath.description)) {
            try url.sameOriginRedirect(to: "/a|b")
        }
    }

    // MARK: - Connections

    @Test("address families alternate, starting with the preferred one")
    func interleaving() {
        let four = (1...3).map { SocketAddress.loopback(port: $0) }
        let six = (1...2).map { SocketAddress.ipv6(IPv6Host(high: 0, low: 1), port: $0) }
        #expect(ConnectionRace.interleaved(six + four) == [six[0], four[0], six[1], four[1], four[2]])
        #expect(ConnectionRace.interleaved(four) == four)
    }

    @Test("addresses that never respond do not block one that does")
    func unresponsiveAddresses() async throws {
        // A listener whose queue is full drops further connection attempts.
        let listener = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
        let filler = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
        defer { for descriptor in [listener, filler] { close(descriptor) } }
        var bound = sockaddr_in()
        bound.sin_family = sa_family_t(AF_INET)
        bound.sin_addr.s_addr = UInt32(0x7f00_0001).bigEndian
        let statuses = unsafe withUnsafeMutablePointer(to: &bound) { pointer in
            unsafe pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) { address in
                var length = socklen_t(MemoryLayout<sockaddr_in>.size)
                return unsafe [
                    bind(listener, address, length), listen(listener, 0), getsockname(listener, address, &length),
                    connect(filler, address, length),
                ]
            }
        }
        try #require(statuses == [0, 0, 0, 0])
        let unresponsive = SocketAddress.loopback(port: UInt16(bigEndian: bound.sin_port))
        let server = try ScriptedServer()
        let working = try await server.listen { _ in "" }
        let winner: SocketAddress? = await withCheckedContinuation { continuation in
            server.loop.execute {
                // The timeout is longer than the test's time limit, so attempts in sequence would fail the test.
                _ = ConnectionRace([unresponsive, unresponsive, working], on: server.loop, timeout: .seconds(3_600)) {
                    continuation.resume(returning: try? $0.get().peerAddress)
                }
            }
        }
        #expect(winner == working)
    }

    @Test("the pool runs a limited number of fetches on one thread")
    func pool() throws {
        let pool = OutboundPool()
        let loop = try #require(pool.reserve())
        for _ in 1..<OutboundPool.fetchesMax { #expect(pool.reserve() === loop) }
        #expect(pool.reserve() == nil)
        pool.release()
        #expect(pool.reserve() === loop)
    }
}
