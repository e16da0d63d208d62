import Crypto
import EventLoop
import HTTP
import HTTPTypes
import HashTreeCollections
import JOSE
import Testing
import Tokens
import TrustStore

@testable import API
@testable import Cluster

@Suite("A leak with an item that cannot be revoked")
struct PartialRevocationTests {
    private func clusterCA(of served: ServedMember) throws -> String {
        PEM.encode(label: "CERTIFICATE", try #require(served.member.view.state.cluster).caCertificate)
    }

    @Test("the cluster's CA is skipped, and the key after it is revoked", arguments: [false, true], [false, true])
    func clusterAuthority(asText: Bool, byRole: Bool) async throws {
        try await ServedMember.with { served in
            let kit = KeyKit(served: served)
            let holder = byRole ? try await RoleKit(served: served).holder(of: KeyKit.backend) : nil
            let key = try await kit.create()
            let items = [try clusterCA(of: served), key.secret]
            let body: JSON = asText ? ["text": .string(items.joined())] : ["secrets": .strings(items)]
            let response = try await kit.send("POST", "/1.0/revoke", body, by: holder)
            #expect(response.metadata["outcome"] == "revoked", "\(response)")
            #expect(response.metadata["matches"]?.arrayValue?.map { $0["id"] } == [.string(key.id)])
            #expect(byRole || response.text.contains("was skipped"))
            #expect(try await !kit.works(key.secret))
        }
    }

    @Test("the cluster's CA alone is rejected, but does not fail the plan of a batch")
    func onlyClusterAuthority() async throws {
        try await ServedMember.with { served in
            let kit = KeyKit(served: served)
            let pem = JSON.string(try clusterCA(of: served))
            for body in [["text": pem], ["secrets": [pem]], ["text": pem, "dry_run": true]] as [JSON] {
                #expect(try await kit.send("POST", "/1.0/revoke", body).status == 400)
            }
            let plan = try await kit.send("POST", "/1.0/revoke", ["secrets": [pem], "dry_run": true])
            #expect(plan.metadata["outcome"] == "no_match")
        }
    }

    @Test("a role revokes its own secrets, and fails because of another one, also in a retry")
    func secretOutsideRole() async throws {
        try await ServedMember.with { served in
            let kit = KeyKit(served: served)
            let holder = try await RoleKit(served: served).holder(of: KeyKit.backend)
            let other = try await kit.create(["subject": "billing"])
            let own = try await kit.create()
            let body: JSON = ["secrets": .strings([other.secret, own.secret])]
            for _ in 1...2 {
                let response = try await kit.send(
                    "POST", "/1.0/revoke", body, by: holder, fields: ["Idempotency-Key: leak"])
                #expect(response.status == 403 && response.text.contains(own.id), "\(response)")
                #expect(!response.text.contains(other.id) && !response.text.contains(own.secret))
                #expect(try await kit.working([other, own]) == [true, false])
            }
        }
    }

    @Test("a change that the cluster rejects does not prevent the later ones")
    func rejectedChange() async throws {
        try await ServedMember.with { served in
            let kit = KeyKit(served: served)
            let key = try await kit.create()
            let authority = try Certificate(pem: clusterCA(of: served)).fingerprint
            let matches: [Match] = [.known(.certificate, id: authority), .known(.token, id: key.id)]
            let runs = try await RevocationRuns(
                matches.map { AccessRevocation(of: $0, extent: .own) }, mode: .part, try exchange(served))
            let failure = try #require(runs.failure(besides: nil))
            let parts = failure.message.split(separator: ". Revoked: ")
            #expect(failure.status == .badRequest && parts.count == 2)
            #expect(parts.first?.contains(authority) == true && parts.last?.contains(key.id) == true)
            #expect(try await !kit.works(key.secret))
        }
    }

    /// A request of an administrator.
    private func exchange(_ served: ServedMember) throws -> Exchange {
        var parser = RequestParser()
        var offset = 0
        let bytes = Array("GET / HTTP/1.1\r\nHost: test\r\n\r\n".utf8)
        while parser.advance(bytes.span, from: &offset) == .head {}
        let request = IncomingRequest(
            head: parser.head, body: [], connection: ServedMember.root.info, requestStart: .now())
        return Exchange(
            member: served.member, view: served.member.view, caller: .operatingSystemUser(0), access: .admin,
            request: request, parameters: [:], query: .none, conditions: .none, workspace: served.handler.workspace,
            settings: served.handler.settings)
    }
}
