import Cluster
import Crypto
import EventLoop
import HTTP
import HashTreeCollections
import JOSE
import Notation
import Testing
import TrustStore

@testable import API

@Suite("Client certificates that a proxy forwards", .timeLimit(.minutes(30)))
struct CertificateAuthTests {
    private static let path = "/auth/certificate/client-cert"

    private static func selfSigned() throws -> Certificate {
        let key = try PrivateKey.generate(.p256)
        let now = WallClock.nowSeconds()
        return try Certificate.issue(
            CertificateTemplate(commonName: "c", notBeforeAt: now - 60, notAfterAt: now + 3_600, usages: [.clientAuth]),
            publicKey: key.publicKey, issuer: nil, key: key)
    }

    private static func trusted(_ served: ServedMember, _ more: JSONObject = [:]) async throws -> Certificate {
        let certificate = try selfSigned()
        var body: JSONObject = [
            "type": "client", "name": "sensor 7", "certificate": .string(certificate.pem), "restricted": false,
        ]
        for member in more.members { body[member.name] = member.value }
        _ = try await served.operate("POST", "/1.0/certificates", .object(body))
        return certificate
    }

    /// As HAProxy, Traefik (with a chain), and nginx or Envoy send it.
    private static func forms(of der: [UInt8]) -> [String] {
        let pem = PercentEncoding.encode(PEM.encode(label: "CERTIFICATE", der))
        return [
            ":\(Base64.encode(der)):", Base64.encode(der), Base64.encode(der) + ",AAAA", pem,
            pem.replacing("%2B", with: "+") + pem,
        ]
    }

    private static func header(_ certificate: Certificate) -> [String] {
        ["Client-Cert: :\(Base64.encode(certificate.der)):"]
    }

    @Test("an explanation says which checks a restricted certificate passes", arguments: [[], ["shop"]])
    func explained(projects: [String]) async throws {
        try await ServedMember.with { served async throws in
            let certificate = try await Self.trusted(served, ["restricted": true, "projects": .strings(projects)])
            let explanation = try await served.operate(
                "POST", "/1.0/certificates/explain", ["certificate": .string(certificate.pem)])
            let expected = projects.isEmpty ? "passes no service's check" : "check must require one of them"
            #expect(explanation.encodedString.contains(expected))
        }
    }

    @Test("a trusted certificate is accepted in every form until it is revoked")
    func accepted() async throws {
        try await ServedMember.with { served async throws in
            let certificate = try await Self.trusted(served, ["restricted": true, "projects": ["plant", "lab"]])
            for value in Self.forms(of: certificate.der) {
                let answer = try await served.send(
                    "POST", Self.path + "?project=plant", fields: ["Client-Cert: \(value)"], over: .clear)
                #expect(answer.status == 200, "\(answer)")
                #expect(
                    answer.fields.filter { $0.key.hasPrefix("x-auth-") } == [
                        "x-auth-subject": certificate.fingerprint, "x-auth-name": "sensor%207",
                        "x-auth-projects": "plant lab",
                        "x-auth-authority": "", "x-auth-method": "certificate", "x-auth-restricted": "true",
                        "x-auth-uri": "", "x-auth-dns": "", "x-auth-email": "",
                    ])
            }
            #expect(
                try await served.send(
                    "GET", Self.path + "?project=lab&consistency=linearizable", fields: Self.header(certificate)
                ).status == 200)
            _ = try await served.operate("POST", "/1.0/revocations", ["certificate": .string(certificate.fingerprint)])
            for value in Self.forms(of: certificate.der) {
                let answer = try await served.send("GET", Self.path, fields: ["Client-Cert: \(value)"], over: .clear)
                #expect(answer.status == 401 && !"\(answer)".contains("revoked"), "\(answer)")
            }
        }
    }

    @Test("a certificate that is restricted to no projects differs from an unrestricted one", arguments: [true, false])
    func noProjects(isRestricted: Bool) async throws {
        try await ServedMember.with { served async throws in
            let header = Self.header(try await Self.trusted(served, ["restricted": .bool(isRestricted)]))
            let answer = try await served.send("GET", Self.path, fields: header)
            #expect(answer.status == (isRestricted ? 403 : 200))
            #expect(
                isRestricted || answer.fields["x-auth-projects"] == "" && answer.fields["x-auth-restricted"] == "false")
            #expect(
                try await served.send("GET", Self.path + "?project=p", fields: header).status
                    == (isRestricted ? 403 : 200))
        }
    }

    @Test("each kind of rejection has its status")
    func rejections() async throws {
        try await ServedMember.with { served async throws in
            let admin = Self.header(try await Self.trusted(served))
            let restricted = Self.header(try await Self.trusted(served, ["restricted": true, "projects": ["plant"]]))
            let metrics = Self.header(try await Self.trusted(served, ["type": "metrics"]))
            let member = Self.header(
                try Certificate(der: try #require(served.member.view.state.members.values.first).certificate))
            let envoy = "/auth/envoy-certificate/page?project=plant&x=%zz"
            let cases: [(target: String, fields: [String], status: Int)] = [
                (Self.path + "?project=any", admin, 200), (Self.path, restricted, 403), (envoy, restricted, 403),
                (Self.path + "?project=other", restricted, 403), (Self.path, metrics, 403), (Self.path, member, 403),
                (Self.path, [], 401), (Self.path, Self.header(try Self.selfSigned()), 401),
                (Self.path, ["Client-Cert: :{http.request.tls.client.certificate_der_base64}:"], 401),
                (Self.path, ["Client-Cert: :AAAA:"], 401), ("/auth/certificate/x-other", admin, 401),
                (Self.path, admin + admin, 400), (Self.path + "?projcet=plant", admin, 400),
                (Self.path + "?project=", admin, 400),
                ("/auth/certificate/", admin, 400), (Self.path + "/more", admin, 400),
                (envoy, restricted + ["Credence-Project: plant"], 200),
                (envoy, restricted + ["Credence-Project: other"], 403),
                (envoy, restricted + ["Credence-Project: "], 400),
                (envoy, restricted + ["Credence-Project: plant", "Credence-Project: plant"], 400),
                ("/1.0/tokens", admin, 403), ("/auth/verify", admin, 401),
            ]
            for (target, fields, status) in cases {
                let answer = try await served.send("GET", target, fields: fields)
                #expect(answer.status == status, "\(target) \(fields.map { $0.prefix(30) }): \(answer)")
            }
            let proxy = try await Self.trusted(served)
            #expect(
                try await served.send("GET", Self.path, over: .tlsWith(proxy)).status == 401,
                "the proxy's own certificate does not count")
        }
    }

    @Test("a token passes /auth/bound/ only with the forwarded certificate that it is bound to")
    func boundTokens() async throws {
        try await ServedMember.with { served async throws in
            let own = try Self.selfSigned()
            let other = try Self.selfSigned()
            let bound = try await served.mint(
                "alice", ["reports"], ["certificate_fingerprint": .string(own.fingerprint)])
            let plain = try await served.mint("alice", ["reports"])
            let path = "/auth/bound/client-cert"
            let cases: [(target: String, token: String, fields: [String], status: Int)] = [
                (path, bound, Self.header(own), 200), (path + "?scope=reports", bound, Self.header(own), 200),
                (path + "?scope=other", bound, Self.header(own), 403), (path, bound, Self.header(other), 401),
                (path, bound, [], 401),
                (path, plain, Self.header(own), 401), (path, plain, [], 401),
                (path, bound, Self.header(own) + Self.header(own), 400),
                ("/auth/verify", bound, Self.header(own), 401),
            ]
            for (target, token, fields, status) in cases {
                #expect(
                    try await served.send("GET", target, token: token, fields: fields, over: .clear).status == status,
                    "\(target) \(status)")
            }
            #expect(try await served.send("GET", path, token: bound, over: .tlsWith(own)).status == 401)
        }
    }

    @Test("any bytes survive each form, and truncated or damaged values are handled")
    func parsing() {
        var generator = SplitMix64(seed: 50)
        func random(below bound: Int) -> Int {
            Int(generator.next() >> 33) % bound
        }
        for _ in 0..<200 {
            let der = (0...random(below: 200)).map { _ in UInt8(random(below: 256)) }
            for form in Self.forms(of: der) {
                let value = Array(form.utf8)
                #expect(ForwardedCertificate.der(in: value[...]) == der, "\(form)")
                let truncated = ForwardedCertificate.der(in: value.prefix(random(below: value.count)))
                #expect(truncated.map { der.starts(with: $0) } ?? true, "\(form)")
                var damaged = value
                damaged[random(below: value.count)] = UInt8(random(below: 256))
                #expect(ForwardedCertificate.der(in: damaged[...])?.count ?? 0 <= value.count)
            }
        }
    }

    @Test("the sizes of the header and the certificate are limited")
    func sizeLimits() {
        func isRead(_ value: String) -> Bool { ForwardedCertificate.der(in: Array(value.utf8)[...]) != nil }
        #expect(isRead(Base64.encode([UInt8](repeating: 1, count: StateLimits.blobBytesMax))))
        #expect(!isRead(Base64.encode([UInt8](repeating: 1, count: StateLimits.blobBytesMax + 1))))
        #expect(isRead("AAAA," + String(repeating: "A", count: ForwardedCertificate.valueBytesMax - 5)))
        #expect(!isRead("AAAA," + String(repeating: "A", count: ForwardedCertificate.valueBytesMax - 4)))
    }

    @Test("the cache evicts its oldest entry, and compares whole values")
    func cache() throws {
        var cache = ForwardedCertificateCache()
        let certificate = try Self.selfSigned()
        func value(_ text: String) -> ArraySlice<UInt8> { Array(text.utf8)[...] }
        for number in 0...ForwardedCertificateCache.countMax { cache.insert(certificate, for: value("\(number)")) }
        #expect(cache.count == ForwardedCertificateCache.countMax)
        #expect(cache.certificate(for: value("0")) == nil && cache.certificate(for: value("1")) != nil)
        let padding = String(repeating: "A", count: 100)
        cache.insert(certificate, for: value(padding + "1" + padding))
        #expect(cache.certificate(for: value(padding + "2" + padding)) == nil)
    }
}
