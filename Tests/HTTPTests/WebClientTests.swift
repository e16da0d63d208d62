import Crypto
import EventLoop
import HTTP
import HTTPTypes
import TLS
import Testing

/// Tests the client for external servers against local servers with the certificates and faults that it may meet.
@Suite(.timeLimit(.minutes(30))) struct WebClientTests {
    /// A test CA that issues server certificates.
    private struct Authority {
        let certificate: Certificate
        let key: PrivateKey
        let now = WallClock.nowSeconds()

        init() throws {
            key = try PrivateKey.generate(.p256)
            let template = CertificateTemplate(
                commonName: "test CA", notBeforeAt: now - 3600, notAfterAt: now + 3600, isAuthority: true)
            certificate = try Certificate.issue(template, publicKey: key.publicKey, issuer: nil, key: key)
        }

        func server(
            _ names: [String] = ["localhost"], from begin: Int64 = -60, through end: Int64 = 600,
            usage: CertificateTemplate.Usage = .serverAuth
        ) throws -> TLSIdentity {
            let leafKey = try PrivateKey.generate(.p256)
            let template = CertificateTemplate(
                commonName: "localhost", notBeforeAt: now + begin, notAfterAt: now + end,
                dnsNames: names.filter { $0.first?.isNumber == false },
                ipAddresses: names.filter { $0.first?.isNumber == true }, usages: [usage])
            return TLSIdentity(
                chain: [try Certificate.issue(template, publicKey: leafKey.publicKey, issuer: certificate, key: key)],
                key: leafKey)
        }
    }

    /// Returns the result of a GET of `path` from a server with this identity.
    private func get(
        _ path: String = "/x", host: String = "localhost", of identity: TLSIdentity, trusting anchors: [Certificate]
    ) async throws -> Result<String, WebClientError> {
        var result = Result<String, WebClientError>.failure(.invalidRequest)
        try await TestServer.run { test in
            let context = try TLSContext.server(identity: identity, peerIdentity: nil, alpn: ["http/1.1"])
            let port = try await test.server.listen(.tls(.loopback(port: 0), context)).port ?? 0
            let client = WebClient(
                loop: test.loops[1], anchors: try TrustAnchors(anchors: anchors), now: WallClock.nowSeconds)
            let url = try WebURL("https://\(host):\(port)\(path)")
            do throws(WebClientError) {
                result = .success(String(decoding: try await client.get(url), as: UTF8.self))
            } catch {
                result = .failure(error)
            }
        }
        return result
    }

    @Test("a certificate from a trusted CA for the requested name is accepted")
    func rightName() async throws {
        let authority = try Authority()
        #expect(try await get(of: authority.server(), trusting: [authority.certificate]) == .success("GET /x tls - "))
        #expect(
            try await get(host: "127.0.0.1", of: authority.server(["127.0.0.1"]), trusting: [authority.certificate])
                == .success("GET /x tls - "))
        let own = try TestServer.makeIdentity("localhost")
        #expect(
            try await get(of: own, trusting: own.chain) == .success("GET /x tls - "),
            "its own certificate is the one given")
    }

    @Test("a certificate for another name fails with a name mismatch, whatever its common name is")
    func wrongName() async throws {
        let authority = try Authority()
        for names in [["sso.example"], ["127.0.0.1"], ["localhost.example"], []] {
            #expect(
                try await get(of: authority.server(names), trusting: [authority.certificate])
                    == .failure(.certificate(.otherName)), "\(names)")
        }
        #expect(
            try await get(host: "127.0.0.1", of: authority.server(), trusting: [authority.certificate])
                == .failure(.certificate(.otherName)))
    }

    @Test("a certificate from an unknown CA is rejected, even if the CA has the name of a trusted one")
    func unknownAuthority() async throws {
        let authority = try Authority()
        let other = try Authority()
        #expect(try await get(of: authority.server(), trusting: []) == .failure(.certificate(.unknownAuthority)))
        #expect(
            try await get(of: TestServer.makeIdentity("localhost"), trusting: [authority.certificate])
                == .failure(.certificate(.unknownAuthority)))
        guard case .failure(.certificate) = try await get(of: authority.server(), trusting: [other.certificate]) else {
            Issue.record("a CA of the same name was believed")
            return
        }
    }

    @Test("an expired, not yet valid or client-only certificate is rejected with the matching error")
    func notValid() async throws {
        let authority = try Authority()
        let anchors = [authority.certificate]
        #expect(try await get(of: authority.server(through: -1), trusting: anchors) == .failure(.certificate(.expired)))
        #expect(
            try await get(of: authority.server(from: 300), trusting: anchors) == .failure(.certificate(.notYetValid)))
        guard
            case .failure(.certificate(.refused)) = try await get(
                of: authority.server(usage: .clientAuth), trusting: anchors)
        else {
            Issue.record("a client's certificate passed for a server's")
            return
        }
    }

    @Test("the system CAs do not accept a certificate from a private CA")
    func systemAuthorities() async throws {
        let identity = try Authority().server()
        #expect(
            try TrustAnchors.ofSystem().flaw(ofServer: identity.chain, named: "localhost", at: WallClock.nowSeconds())
                == .unknownAuthority)
    }

    @Test("a response of 2 MiB is too large, and one of 512 KiB is accepted")
    func size() async throws {
        let authority = try Authority()
        let anchors = [authority.certificate]
        #expect(
            try await get("/large?\(2 << 20)", of: authority.server(), trusting: anchors)
                == .failure(.tooLarge(bytesMax: 1 << 20)))
        #expect(
            try await get("/large?\(1 << 19)", of: authority.server(), trusting: anchors).get().utf8.count > 1 << 19)
    }

    /// Returns the error, if any, of a GET from a plain HTTP server that sends `answer` as soon as it receives data.
    private func get(answer: String, timeout: Duration = .seconds(30)) async throws -> WebClientError? {
        let loop = try EventLoop(name: "other-server")
        defer { loop.shutdown() }
        let address: Result<SocketAddress, EventLoopError> = await withCheckedContinuation { continuation in
            loop.execute {
                continuation.resume(
                    returning: Result { () throws(EventLoopError) in
                        try StreamListener.listen(on: .loopback(port: 0), loop: loop) { stream in
                            stream.onBytes = { [unowned stream] _ in stream.write(Array(answer.utf8)) }
                            stream.resumeReading()
                        }.localAddress
                    })
            }
        }
        let client = WebClient(
            loop: loop, anchors: try TrustAnchors(anchors: []), timeout: timeout, now: WallClock.nowSeconds)
        let url = try WebURL("http://localhost:\(address.get().port ?? 0)/")
        do throws(WebClientError) {
            _ = try await client.get(url)
            return nil
        } catch {
            return error
        }
    }

    @Test("redirects are not followed, and error statuses, timeouts and malformed responses have distinct errors")
    func answers() async throws {
        #expect(try await get(answer: "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n") == nil)
        for status in [301, 302, 303, 307, 308] {
            let answer = "HTTP/1.1 \(status) Elsewhere\r\nLocation: http://127.0.0.1:1/\r\nContent-Length: 0\r\n\r\n"
            #expect(try await get(answer: answer) == .redirected(status: status))
        }
        #expect(try await get(answer: "HTTP/1.1 500 No\r\nContent-Length: 0\r\n\r\n") == .status(500))
        #expect(
            try await get(answer: "HTTP/1.1 200 OK\r\n", timeout: .milliseconds(50))
                == .timedOut(after: .milliseconds(50)))
        #expect(try await get(answer: "SSH-2.0-x\r\n") == .malformedResponse(.malformedStatusLine))
    }

    @Test("a closed port is reported as unreachable")
    func refused() async throws {
        let loop = try EventLoop(name: "client")
        defer { loop.shutdown() }
        let client = WebClient(loop: loop, anchors: try TrustAnchors(anchors: []), now: WallClock.nowSeconds)
        let address = try await TestServer.portThatWasClosed()
        await #expect(throws: WebClientError.unreachable(.connectionRefused("\(address)"))) {
            try await client.get(try WebURL("https://\(address)/"))
        }
    }

    @Test(
        "a URL is parsed into the host, port and target of the request",
        arguments: [
            ("https://SSO.Example/realms/corp?x=1", "sso.example", 443, "/realms/corp?x=1"),
            ("https://sso.example", "sso.example", 443, "/"),
            ("HTTPS://sso.example:8443?a", "sso.example", 8443, "/?a"), ("http://127.0.0.1:80/", "127.0.0.1", 80, "/"),
            ("http://[::1]:81/a", "::1", 81, "/a"),
            ("http://localhost/", "localhost", 80, "/"),
        ])
    func urls(text: String, host: String, port: UInt16, target: String) throws {
        let url = try WebURL(text)
        #expect((url.host, url.port, url.target) == (host, port, target))
        #expect(try WebURL("\(url)") == url)
    }

    @Test(
        "a malformed URL, or a plain HTTP URL for a remote host, is rejected with the reason",
        arguments: [
            ("", WebURLFlaw.noScheme), ("ftp://a/", .noScheme), ("sso.example", .noScheme), ("https://", .noHost),
            ("https://a:b@sso.example/", .noHost),
            ("https://a:0/", .noHost), ("https://a:65536/", .noHost), ("https://a b/", .noHost),
            ("https://a/#b", .badPath), ("https://a/\r\nX: y", .badPath),
            ("https://a/ä", .badPath), ("http://sso.example/", .clearText), ("http://localhost.example/", .clearText),
            ("http://10.0.0.1/", .clearText),
            ("http://128.0.0.1/", .clearText), ("http://[::2]/", .clearText),
            ("https://a/" + String(repeating: "a", count: WebURL.bytesMax), .tooLong),
        ])
    func badURLs(text: String, flaw: WebURLFlaw) {
        #expect(throws: flaw) { try WebURL(text) }
    }
}
