import Cluster
import Crypto
import EventLoop
import JOSE
import Testing
import Tokens
import TrustStore

@testable import API
@testable import Health

/// Ordinary renewals need time to pass. `ClusterRenewalTests` and `ClientRenewalTests` cover them.
@Suite("Renewable certificates in the API", .timeLimit(.minutes(30)))
struct RenewalEndpointTests {
    private static let path = "/1.0/certificates/renew"

    private static func request() throws -> JSON {
        let der = try CertificateRequest.make(commonName: "x", uriNames: [], key: try PrivateKey.generate(.p256))
        return .string(PEM.encode(label: "CERTIFICATE REQUEST", der))
    }

    private static func issue(_ served: ServedMember, _ more: JSONObject) async throws -> Reception {
        var body: JSONObject = ["name": "sensor", "restricted": true, "certificate_request": try request()]
        for member in more.members { body[member.name] = member.value }
        return try await served.send("POST", "/1.0/certificates/issue", .object(body), over: ServedMember.root)
    }

    private static func certificate(_ served: ServedMember, _ more: JSONObject) async throws -> Certificate {
        let answer = try await issue(served, more)
        return try Certificate(pem: try #require(answer.metadata["certificate"]?.stringValue, "\(answer)"))
    }

    @Test("a lifetime is any number of seconds from 30 to 825 days")
    func lifetimes() async throws {
        try await ServedMember.with { served async throws in
            let short = try await Self.certificate(served, ["expires_in": 30, "renewable": true])
            #expect(short.notAfterAt - short.notBeforeAt == 33)
            for more: JSONObject in [
                ["expires_in": 29], ["expires_in": .integer(825 * 86_400 + 1)], ["expires_in": 60, "days": 1],
            ] {
                let answer = try await Self.issue(served, more)
                #expect(answer.status == 400 && answer.error.contains("expires_in"), "\(answer)")
            }
        }
    }

    @Test("a renewal needs a renewable, unrevoked certificate on the connection, and half of its lifetime")
    func rejections() async throws {
        try await ServedMember.with { served async throws in
            let certificate = try await Self.certificate(served, ["days": 2])
            let entry = "/1.0/certificates/\(certificate.fingerprint)"
            let body: JSON = ["certificate_request": try Self.request()]
            func renew() async throws -> Reception {
                try await served.send("POST", Self.path, body, over: .tlsWith(certificate))
            }
            #expect(try await served.send("POST", Self.path, body, token: served.adminToken).status == 403)
            #expect(try await renew().error.contains("not renewable"))
            #expect(
                try await served.send("PATCH", entry, ["renewable": true], over: .tlsWith(certificate)).status == 403)

            _ = try await served.operate("PATCH", entry, ["renewable": true])
            _ = try await served.operate("PUT", entry, ["type": "client", "restricted": true])
            #expect(try await served.operate("GET", entry)["renewable"] == true)
            let early = try await renew()
            #expect(
                early.status == 409 && (80_000...86_401).contains(early.fields["retry-after"].flatMap { Int($0) } ?? 0),
                "\(early)")

            _ = try await served.operate("POST", "/1.0/revocations", ["certificate": .string(certificate.fingerprint)])
            let revoked = try await renew()
            #expect(revoked.status == 403 && revoked.error.contains("revoked"), "\(revoked)")
        }
    }

    @Test("a forced renewal needs a new key, and ends the trust in the previous certificate")
    func forced() async throws {
        try await ServedMember.with { served async throws in
            let request: JSON = try Self.request()
            let first = try await Self.certificate(served, ["renewable": true, "certificate_request": request])
            let schedule = try await served.send("GET", Self.path, over: .tlsWith(first))
            #expect(schedule.metadata["cause"] == "age" && schedule.metadata["authorities"]?.arrayValue?.count == 1)

            let sameKey: JSON = ["certificate_request": request, "force": true]
            #expect(try await served.send("POST", Self.path, sameKey, over: .tlsWith(first)).status == 400)
            let newKey: JSON = ["certificate_request": try Self.request(), "force": true]
            let renewed = try await served.send("POST", Self.path, newKey, over: .tlsWith(first))
            #expect(renewed.status == 200, "\(renewed)")
            #expect(try await served.send("GET", "/1.0/cluster", over: .tlsWith(first)).status == 403)
            let repeated = try await served.send("POST", Self.path, newKey, over: .tlsWith(first))
            #expect(repeated.metadata["certificate"] == renewed.metadata["certificate"])
            let thief: JSON = ["certificate_request": try Self.request(), "force": true]
            #expect(try await served.send("POST", Self.path, thief, over: .tlsWith(first)).status == 409)
        }
    }

    @Test("a certificate that a role made renewable stays trusted, but stops renewing when the role is removed")
    func role() async throws {
        try await ServedMember.with { served async throws in
            let kit = RoleKit(served: served)
            let issued = try await kit.issueCertificate(
                by: try await kit.holder(of: RoleKit.plant), ["renewable": true])
            let certificate = try Certificate(pem: try #require(issued.metadata["certificate"]?.stringValue))
            #expect(try await served.send("GET", Self.path, over: .tlsWith(certificate)).status == 200)

            #expect(try await served.operate("DELETE", "/1.0/roles/plant")["stopped_renewals"] == 1)
            let stopped = try await served.send("GET", Self.path, over: .tlsWith(certificate))
            #expect(stopped.status == 403 && stopped.error.contains("role"), "\(stopped)")
            #expect(try await served.send("GET", "/1.0/cluster", over: .tlsWith(certificate)).status == 200)
            let items = try await served.operate("GET", "/1.0/expiries?kind=certificate")["items"]?.arrayValue ?? []
            #expect(items.map { $0["renewal_status"] } == ["manual"])
        }
    }

    @Test("a certificate from another issuer cannot be made renewable")
    func foreignCertificate() async throws {
        try await ServedMember.with { served async throws in
            let key = try PrivateKey.generate(.p256)
            let now = WallClock.nowSeconds()
            let certificate = try Certificate.issue(
                CertificateTemplate(commonName: "c", notBeforeAt: now - 60, notAfterAt: now + 3_600),
                publicKey: key.publicKey, issuer: nil,
                key: key)
            _ = try await served.operate(
                "POST", "/1.0/certificates", ["type": "client", "certificate": .string(certificate.pem)])
            let answer = try await served.send(
                "PATCH", "/1.0/certificates/\(certificate.fingerprint)", ["renewable": true], over: ServedMember.root)
            #expect(answer.status == 400 && answer.error.contains("cluster CA"), "\(answer)")
        }
    }

    @Test("the doctor and the expiry list tell renewing certificates from those that need attention")
    func attention() async throws {
        try await ServedMember.with { served async throws in
            _ = try await Self.certificate(served, ["name": "sensor", "days": 6, "renewable": true])
            _ = try await Self.certificate(served, ["name": "laptop", "days": 10])
            let items = try await served.operate("GET", "/1.0/expiries?kind=certificate")["items"]?.arrayValue ?? []
            #expect(
                items.map { $0["renewal_status"] } == ["automatic", "manual"]
                    && items.map { $0["renews"] } == [true, false])
            let reported = try await served.operate("GET", "/1.0/doctor").arrayValue?.first {
                $0["check"] == "client certificates"
            }
            #expect(reported?["detail"] == "1 renewed automatically, 1 renewed manually")

            func details(afterHours hours: Int64) -> [String] {
                RenewalFindings.all(in: served.member.view.tokens, at: WallClock.nowSeconds() + hours * 3_600)
                    .filter { $0.outcome == .warning }.map(\.detail)
            }
            #expect(details(afterHours: 119) == ["not renewable, and expiring within 7 days: laptop"])
            #expect(details(afterHours: 121).first == "renewable, but overdue or expired: sensor")
            for number in 0..<RenewalFindings.namesMax {
                _ = try await Self.certificate(served, ["name": .string("n\(number)"), "days": 1, "renewable": true])
            }
            #expect(details(afterHours: 300) == ["renewable, but overdue or expired: n0, n1, n2, n3, n4 and 1 more"])
        }
    }
}
