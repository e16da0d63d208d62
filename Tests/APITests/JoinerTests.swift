import Crypto
import EventLoop
import HTTPTypes
import JOSE
import Notation
import Testing
import TrustStore

@testable import API
@testable import Cluster

@Suite("Requests to a joining member that has not applied the log yet")
struct JoinerTests {
    @Test(
        "the member applies the log up to its own join before it makes a change",
        arguments: [
            ("DELETE", "/1.0/cluster/certificate", nil), ("POST", "/1.0/cluster/members", ["server_name": "n3"]),
            ("POST", "/1.0/cluster/authority", [:]), ("POST", "/1.0/cluster/data-key", nil),
        ] as [(String, String, JSON?)])
    func ownJoin(method: String, path: String, body: JSON?) async throws {
        try await Scene.with { scene in
            try await scene.admit("n2", at: "127.0.0.2")
            let answer = try await scene.askWhileLeaderIsAway("n2", method, path, body)
            #expect((200..<300).contains(answer.status), "\(answer)")
        }
    }

    @Test("a new cluster certificate includes a member whose join this member had not applied yet")
    func anothersJoin() async throws {
        try await Scene.with { scene in
            try await scene.admit("n2", at: "127.0.0.2", as: Admission(replicas: 1))
            let replica = try await scene.start("n2")
            try await replica.readBarrier(timeout: .seconds(60))
            await replica.stop()
            try await scene.admit("n3", at: "127.0.0.3")
            let answer = try await scene.askWhileLeaderIsAway("n2", "DELETE", "/1.0/cluster/certificate", nil)
            try #require(answer.status == 200, "\(answer)")
            let leader = try #require(scene.founder).member
            try await leader.readBarrier(timeout: .seconds(60))
            let shown = try Certificate(der: #require(leader.view.state.cluster?.serverCertificate.first))
            #expect(shown.ipAddresses.contains([127, 0, 0, 3]))
        }
    }

    @Test("responds with 503 on every route that would answer from its empty state")
    func withoutState() async throws {
        try await Scene.with { scene in
            try await scene.admit("n2", at: "127.0.0.2")
            try await scene.withLeaderStopped("n2") { served in
                let endpoints = EndpointTable.all.endpoints.filter { !$0.document.availability.contains(.whileJoining) }
                try await withThrowingTaskGroup(of: Void.self) { group in
                    for endpoint in endpoints {
                        if case .forwardAuth = endpoint.work { continue }
                        let path = endpoint.path.template.replacing(/\{\w+\}/, with: "0")
                        let channel = endpoint.access == .open ? ServedMember.Channel.tls : ServedMember.root
                        group.addTask {
                            let answer = try await served.send(
                                endpoint.method.rawValue, path, fields: ["Credence-Timeout: 10ms"], over: channel)
                            #expect(answer.status == 503, "\(endpoint.method) \(path): \(answer)")
                            #expect(answer.fields["cache-control"]?.contains("public") != true, "\(path)")
                        }
                    }
                    try await group.waitForAll()
                }
                for path in ["/.well-known/jwks.json", "/1.0/access?subject=alice", "/1.0/revocations", "/readyz"] {
                    #expect(try await served.send("GET", path, over: ServedMember.root).status == 503, "\(path)")
                }
                for path in ["/healthz", "/1.0", "/1.0/cluster/status", "/1.0/doctor", "/metrics"] {
                    #expect(try await served.send("GET", path, over: ServedMember.root).status == 200, "\(path)")
                }
            }
        }
    }

    /// A running first member, and joining members that connect to it over the network.
    private final class Scene {
        private let directory = "\(TemporaryDirectory.undisturbed)/credence-test-\(Hex.encode(SecureRandom.bytes(8)))"
        private let loop: EventLoop
        private let port: UInt16
        private var joiners: [String: MemberOptions] = [:]
        private(set) var founder: CredenceServer?

        private init() async throws {
            loop = try EventLoop(name: "api-test")
            port = try await ThreeMembers.freePorts(1, on: loop)[0]
        }

        static func with(_ body: (Scene) async throws -> Void) async throws {
            let scene = try await Scene()
            defer {
                scene.loop.shutdown()
                TemporaryDirectory.remove(scene.directory)
            }
            do {
                try await scene.startFounder()
                try await body(scene)
            } catch {
                Issue.record(error)
            }
            await scene.founder?.stop()
        }

        private func options(_ name: String, at host: String) -> MemberOptions {
            MemberOptions(
                dataDirectory: "\(directory)/\(name)", name: name, advertise: ["\(host):\(port)"],
                encryptsKeystore: false)
        }

        private func startFounder() async throws {
            let options = ServerOptions(
                member: options("n1", at: "127.0.0.1"), listen: "127.0.0.1:\(port)", loopbackPort: nil, requestLoops: 1,
                ownUserID: ServedMember.ownUserID)
            founder = try await CredenceServer.start(options, logger: RecordedLog().logger) { _ in }
        }

        /// Performs only the join. The member is not started, so it applies no log entries.
        func admit(_ name: String, at host: String, as admission: Admission = Admission()) async throws {
            let actor = TrustStore.Actor(id: "test", method: "unix", address: nil)
            let grant = try await #require(founder).member.createJoinToken(for: name, admitting: admission, by: actor)
            let options = options(name, at: host)
            joiners[name] = options
            let directory = try DataDirectory(opening: options.dataDirectory)
            defer { directory.release() }
            var start = MemberStart(options: options, directory: directory, loop: loop, logger: RecordedLog().logger)
            _ = try await start.join(nil, grant.token)
        }

        func start(_ name: String) async throws -> Member {
            try await Member.start(#require(joiners[name]), logger: RecordedLog().logger) { _ in }.member
        }

        func withLeaderStopped(_ name: String, _ body: (ServedMember) async throws -> Void) async throws {
            await founder?.stop()
            founder = nil
            let served = ServedMember(serving: try await start(name), adminToken: "", on: loop)
            do { try await body(served) } catch { Issue.record(error) }
            await served.member.stop()
        }

        /// Sends the request while the first member is stopped, then restarts that member while the request is pending.
        func askWhileLeaderIsAway(
            _ name: String, _ method: String, _ path: String, _ body: JSON?
        ) async throws -> Reception {
            await founder?.stop()
            founder = nil
            let served = ServedMember(serving: try await start(name), adminToken: "", on: loop)
            let asking = Task {
                try await served.send(
                    method, path, body: body?.encodedString, fields: ["Credence-Timeout: 60"], over: ServedMember.root)
            }
            do { try await startFounder() } catch { Issue.record(error) }
            let answer = await asking.result
            await served.member.stop()
            return try answer.get()
        }
    }
}
