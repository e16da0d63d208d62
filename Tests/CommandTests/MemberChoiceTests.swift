import Bodies
import EventLoop
import HTTPTypes
import JOSE
import Synchronization
import Testing

@testable import Commands
@testable import HTTP

@Suite("Choosing a member of a remote")
struct MemberChoiceTests {
    /// How a member responds to the probe, and then to the request.
    enum Behavior {
        case healthy, keyless, down, frozen, testCopy, rejecting
        case lagging(age: Int)
        case losingResponse, keylessLosingResponse, freezingLater
        case failing(ErrorCode)
    }

    private final class Members: Sendable {
        let behaviors: [Behavior]
        let received = Mutex<[(member: Int, request: ClientRequest)]>([])
        let session = MemberSession()

        init(_ behaviors: [Behavior]) { self.behaviors = behaviors }

        var order: [Int] { received.withLock { $0.map(\.member) } }

        func values(of header: String) -> [String?] {
            received.withLock { $0.map { sent in HTTPField.Name(header).flatMap { sent.request.fields[$0] } } }
        }

        func send(_ method: HTTPRequest.Method, _ target: String = "/1.0/keys", isStream: Bool = false) async {
            var failover = Failover(
                search: MemberSearch(probe: { await self.probe($0, timeout: $1) }, timeout: .seconds(86_400)),
                session: session, isStream: isStream, willUse: { _ in })
            let members = behaviors.indices.map { MemberEndpoint(address: "\($0)", preferred: .unix(path: "")) }
            try? await failover.send(ClientRequest(method: method, target: target), to: members) { request, member in
                await self.exchange(request, Int(member.address) ?? 0)
            }
        }

        private func probe(_ member: MemberEndpoint, timeout: Duration) async -> Result<MemberHealth, HTTPClientError> {
            let number = Int(member.address) ?? 0
            switch behaviors[number] {
            case .down: return .failure(.unreachable(.loopEnded))
            case .frozen: return .failure(await Self.silence(for: timeout))
            case .freezingLater where order.contains(number): return .failure(.timedOut)
            case .lagging(let age): return .success(Self.health(age: age))
            case .rejecting: return .success(Self.health(isTrusted: false))
            case .testCopy: return .success(Self.health(isTestCopy: true))
            case .keyless, .keylessLosingResponse: return .success(Self.health(knowsCaller: false))
            default: return .success(Self.health())
            }
        }

        private func exchange(_ request: ClientRequest, _ number: Int) async -> MemberResult {
            received.withLock { $0.append((number, request)) }
            switch behaviors[number] {
            case .losingResponse, .keylessLosingResponse: return .failure(.connectionLost)
            case .freezingLater: return .failure(await Self.silence(for: .seconds(86_400)))
            case .failing(let code): return .success(Self.response(503, [ErrorCode.headerName: code.rawValue]))
            case .lagging: return .success(Self.response(503, [ErrorCode.headerName: "no_leader"]))
            default: return .success(Self.response(200, ["Credence-Index": "42"]))
            }
        }

        private static func silence(for duration: Duration) async -> HTTPClientError {
            try? await Task.sleep(for: duration)
            return .timedOut
        }

        private static func health(
            age: Int = 0, knowsCaller: Bool = true, isTrusted: Bool = true, isTestCopy: Bool = false
        )
            -> MemberHealth
        {
            let cluster: JSON = [
                "name": "c", "issuer": "https://c", "test_copy": .bool(isTestCopy), "feature_level": 8,
            ]
            let server: JSON = [
                "api_extensions": [], "api_status": "stable", "api_version": "1.0", "public": false, "auth_methods": [],
                "config": [:], "auth": isTrusted ? "trusted" : "untrusted", "cluster": knowsCaller ? cluster : .null,
            ]
            let probed = response(age == 0 ? 200 : 503, ["Credence-Age": "\(age)"], ["metadata": server])
            return MemberHealth(probed, hasCredential: true, expecting: KnownCluster(name: "c", isTestCopy: false))
        }

        private static func response(_ status: Int, _ headers: [String: String], _ body: JSON = [:]) -> ClientResponse {
            var fields = HTTPFields()
            for (name, value) in headers.merging(["Credence-Member": "m"], uniquingKeysWith: { $1 }) {
                if let name = HTTPField.Name(name) { fields[name] = value }
            }
            return ClientResponse(
                status: .init(code: status), fields: fields, body: body.encoded(), peerCertificates: [],
                channelBinding: nil)
        }
    }

    @Test(
        "a change goes to these members, in this order", .timeLimit(.minutes(5)),
        arguments: [
            ([.down, .healthy], [1]), ([.frozen, .healthy], [1]), ([.testCopy, .down, .healthy], [2]),
            ([.testCopy, .down], []), ([.down, .down], []),
            ([.lagging(age: 9_000), .frozen], [0]), ([.rejecting, .frozen], [0]),
            ([.losingResponse, .down, .healthy], [0, 2]), ([.freezingLater, .healthy], [0, 1]),
            ([.failing(.outcomeUnknown), .failing(.shuttingDown)], [0, 1]), ([.failing(.removing), .healthy], [0]),
            // Without a quorum, one wait for a leader is enough.
            ([.lagging(age: 9_000), .lagging(age: 2_000), .lagging(age: 8_000)], [1]),
            // A member that does not know the caller may apply a change twice, and a copy must not report the result of the original.
            ([.keylessLosingResponse, .keyless], [0]), ([.losingResponse, .testCopy], [0]),
        ] as [([Behavior], [Int])])
    func order(behaviors: [Behavior], expected: [Int]) async {
        let members = Members(behaviors)
        await members.send(.post)
        #expect(members.order == expected)
        #expect(Set(members.values(of: "Idempotency-Key")).count <= 1)
        if expected.count > 1 { #expect(!members.values(of: "Idempotency-Key").contains(nil)) }
    }

    @Test(
        "after a lost response, only a request that is safe to repeat goes to another member",
        arguments: [
            (.get, "/1.0/keys", false, true), (.delete, "/1.0/keys/k?wait=everywhere", false, true),
            (.post, "/1.0/cluster/leader", false, false), (.post, "/1.0/cluster/rotate-secrets", false, false),
            (.post, "/rpc/v1", false, false), (.post, "/oauth2/token", false, false),
            (.get, "/1.0/snapshot", true, false),
        ] as [(HTTPRequest.Method, String, Bool, Bool)])
    func repetition(method: HTTPRequest.Method, target: String, isStream: Bool, isRepeated: Bool) async {
        let members = Members([.losingResponse, .losingResponse])
        await members.send(method, target, isStream: isStream)
        #expect(members.order.count == (isRepeated ? 2 : 1))
    }

    @Test("each change has its own key, and another member must have applied the last one")
    func session() async {
        let members = Members([.healthy, .frozen])
        await members.send(.post)
        await members.send(.post)
        #expect(Set(members.values(of: "Idempotency-Key")).count == 2)
        #expect(members.session.minimumIndex(at: "0") == nil && members.session.minimumIndex(at: "1") == 42)
    }

    @Test("a remote keeps a limited number of addresses, and keeps them if the caller may not see any")
    func learning() {
        var cluster = Body<ClusterSummaryFields> {
            $0.name = "c"
            $0.issuer = "https://c"
            $0.testCopy = false
        }
        let many = (0...KnownCluster.addressesMax).map { "m\($0):8443" }
        let previous = KnownCluster(issuer: "https://old", isTestCopy: false, addresses: ["a:1"])
        #expect(KnownCluster.updating(previous, with: cluster).addresses == ["a:1"])
        cluster.addresses = many
        #expect(KnownCluster.updating(previous, with: cluster).addresses == many.dropLast())
    }
}
