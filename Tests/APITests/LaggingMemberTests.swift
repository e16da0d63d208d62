import Bodies
import Crypto
import EventLoop
import Glibc
import JOSE
import Synchronization
import Testing
import TrustStore

@testable import API
@testable import Cluster

@Suite("A credential that a member has not applied yet", .timeLimit(.minutes(30)))
struct LaggingMemberTests {
    /// Keeps a member's cluster loop busy, so that the member applies nothing.
    private final class Stall: Sendable {
        let hasBegun = Atomic(false)
        let isOver = Atomic(false)
    }

    private typealias Request = @Sendable (ServedMember) async throws -> Reception

    private static let form = ["Content-Type: application/x-www-form-urlencoded"]

    private static func requestingToken(_ body: String, over channel: ServedMember.Channel = .tls) -> Request {
        { try await $0.send("POST", "/oauth2/token", body: "grant_type=\(body)", fields: form, over: channel) }
    }

    /// Calls `change` on the leader while another member is stalled, and sends the resulting request to that member.
    private func response(
        of members: ThreeMembers, waitingMax: Int = 1, to change: (ServedMember) async throws -> Request
    ) async throws -> Reception {
        try await members.settle()
        let follower = members.served[2]
        var settings = APISettings(ownUserID: ServedMember.ownUserID)
        settings.catchUp = CatchUp(timeout: .seconds(60), waitingMax: waitingMax)
        let lagging = ServedMember(serving: follower.member, adminToken: "", on: follower.loop, settings: settings)
        let stall = Stall()
        defer { stall.isOver.store(true, ordering: .relaxed) }
        follower.member.loop.execute {
            stall.hasBegun.store(true, ordering: .relaxed)
            while !stall.isOver.load(ordering: .relaxed) { usleep(1_000) }
        }
        while !stall.hasBegun.load(ordering: .relaxed) { try await members.served[0].betweenQuestions() }

        let request = try await change(members.served[0])
        let responding = Task {
            defer { stall.isOver.store(true, ordering: .relaxed) }
            return try await request(lagging)
        }
        while waitingMax == 0 || settings.catchUp.waitingCount.load(ordering: .relaxed) == 0 {
            if stall.isOver.load(ordering: .relaxed) { break }
            try await members.served[0].betweenQuestions()
        }
        stall.isOver.store(true, ordering: .relaxed)
        let response = try await responding.value
        let metrics = try await lagging.send("GET", "/metrics", over: ServedMember.root).text
        let hasCountedRejection = metrics.contains(#/credence_tokens_refused_total\{.*\} [1-9]/#)
        #expect(hasCountedRejection == (response.status == 401))
        return response
    }

    private func add(_ client: TestClient, restricted: Bool = false, to leader: ServedMember) async throws {
        let body: JSON = [
            "type": "client", "certificate": .string(client.certificate.pem), "restricted": .bool(restricted),
        ]
        _ = try await leader.operate("POST", "/1.0/certificates", body)
    }

    private func withMembers(_ body: (ThreeMembers) async throws -> Void) async throws {
        try await ThreeMembers.with { members in
            _ = try await members.served[0].operate(
                "PATCH", "/1.0/cluster/settings", ["max_staleness_milliseconds": 600_000])
            try await body(members)
        }
    }

    @Test("the token endpoint catches up for a secret, a certificate and an assertion")
    func tokenEndpoint() async throws {
        try await withMembers { members in
            let bySecret = try await response(of: members) { leader in
                Self.requestingToken(
                    "client_credentials&" + (try await RoleKit(served: leader).client(scopes: ["app"])))
            }
            #expect(bySecret.status == 200, "\(bySecret)")

            let device = try TestClient("device")
            let byCertificate = try await response(of: members) { leader in
                try await add(device, to: leader)
                return Self.requestingToken("client_credentials", over: .tlsWith(device.certificate))
            }
            #expect(byCertificate.status == 200, "\(byCertificate)")

            let signer = try TestClient("signer")
            let byAssertion = try await response(of: members) { leader in
                try await add(signer, to: leader)
                let issuer = try #require(leader.member.view.state.cluster?.issuer)
                let assertion = try signer.token([
                    "iss": .string(signer.fingerprint), "aud": .string(issuer), "jti": "1",
                ])
                return Self.requestingToken(
                    "client_credentials&client_assertion_type=\(OAuthName.assertionType)&client_assertion=\(assertion)")
            }
            #expect(byAssertion.status == 200, "\(byAssertion)")
        }
    }

    @Test("the API catches up for a new certificate, for its JWT and for a lifted restriction")
    func api() async throws {
        try await withMembers { members in
            let device = try TestClient("device")
            let server = try await response(of: members) { leader in
                try await add(device, restricted: true, to: leader)
                return { try await $0.send("GET", "/1.0", over: .tlsWith(device.certificate)) }
            }
            #expect(server.metadata["auth"] == "trusted")

            let unrestricted = try await response(of: members) { leader in
                _ = try await leader.operate("PATCH", "/1.0/certificates/\(device.fingerprint)", ["restricted": false])
                return { try await $0.send("GET", "/1.0/keys", over: .tlsWith(device.certificate)) }
            }
            #expect(unrestricted.status == 200, "\(unrestricted)")

            let signer = try TestClient("signer")
            let byToken = try await response(of: members) { leader in
                try await add(signer, to: leader)
                return { try await $0.send("GET", "/1.0/keys", token: signer.token()) }
            }
            #expect(byToken.status == 200, "\(byToken)")
        }
    }

    @Test("revoking a token whose key is new does not succeed without effect")
    func revocation() async throws {
        try await withMembers { members in
            let signer = try TestClient("signer")
            let token = try signer.token()
            let revoked = try await response(of: members) { leader in
                try await add(signer, to: leader)
                return {
                    try await $0.send(
                        "POST", "/oauth2/revoke", body: "token=\(token)", fields: Self.form, over: ServedMember.root)
                }
            }
            #expect(revoked.status == 200)
            #expect(try await RoleKit(served: members.served[2]).reason(token) == "token_revoked")
        }
    }

    @Test("a member that cannot catch up does not report the revocation of an unknown token as done")
    func revocationWithoutLeader() async throws {
        try await withMembers { members in
            let member = members.served[2]
            try await members.settle()
            for position in [0, 1] { await members.end(position) }
            for (token, status) in [(try TestClient().token(), 503), ("a b", 200)] {
                let response = try await member.send(
                    "POST", "/oauth2/revoke", body: "token=\(token)", fields: Self.form + ["Credence-Timeout: 100ms"],
                    over: ServedMember.root)
                #expect(response.status == status, "\(response)")
            }
        }
    }

    @Test("beyond the limit of waiting callers, the member rejects the credential without waiting")
    func limit() async throws {
        try await withMembers { members in
            let rejected = try await response(of: members, waitingMax: 0) { leader in
                Self.requestingToken(
                    "client_credentials&" + (try await RoleKit(served: leader).client(scopes: ["app"])))
            }
            #expect(rejected.status == 401)
        }
    }
}
