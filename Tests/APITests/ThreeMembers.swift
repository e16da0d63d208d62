import Cluster
import Crypto
import EventLoop
import HTTP
import Intake
import JOSE
import Notation
import Raft
import Synchronization
import Testing
import Tokens
import TrustStore

@testable import API

/// A three-member cluster in this process, with real listeners and peer connections. Each member also has a
/// `ServedMember`, which passes requests directly to a handler.
final class ThreeMembers: Sendable {
    private let servers: [CredenceServer]
    private let ended = Mutex<Set<Int>>([])
    let served: [ServedMember]
    /// The first member's plain HTTP port.
    let loopbackPort: UInt16

    private init(_ servers: [CredenceServer], _ served: [ServedMember], loopbackPort: UInt16) {
        self.servers = servers
        self.served = served
        self.loopbackPort = loopbackPort
    }

    /// Bootstraps the cluster and waits until all three members verify tokens. Stops them even if `body` throws.
    static func with(timing: MemberTiming = MemberTiming(), _ body: (ThreeMembers) async throws -> Void) async throws {
        let directory = "\(TemporaryDirectory.undisturbed)/credence-test-\(Hex.encode(SecureRandom.bytes(8)))"
        defer { TemporaryDirectory.remove(directory) }
        let loops = try (0..<3).map { try EventLoop(name: "api-test-\($0)") }
        defer { for loop in loops { loop.shutdown() } }
        let ports = try await freePorts(4, on: loops[0])
        var servers: [CredenceServer] = []
        var adminToken = ""
        do {
            for (position, name) in ["n1", "n2", "n3"].enumerated() {
                let founder = servers.first?.member
                let token = try await founder?.createJoinToken(
                    for: name, by: TrustStore.Actor(id: "test", method: "unix", address: nil)
                ).token.text
                let member = MemberOptions(
                    dataDirectory: "\(directory)/\(name)", name: name, advertise: ["127.0.0.1:\(ports[position])"],
                    joinToken: token,
                    encryptsKeystore: false, timing: timing)
                let options = ServerOptions(
                    member: member, listen: "127.0.0.1:\(ports[position])",
                    loopbackPort: position == 0 ? ports[3] : nil, requestLoops: 1,
                    ownUserID: ServedMember.ownUserID)
                servers.append(
                    try await CredenceServer.start(options, logger: RecordedLog().logger) {
                        adminToken = $0.adminToken ?? adminToken
                    })
            }
        } catch {
            for server in servers { await server.stop() }
            throw error
        }
        let served = zip(servers, loops).map { ServedMember(serving: $0.member, adminToken: adminToken, on: $1) }
        let members = ThreeMembers(servers, served, loopbackPort: ports[3])
        do {
            try await members.settle()
            try await body(members)
        } catch {
            for position in 0..<3 { await members.end(position) }
            throw error
        }
        for position in 0..<3 { await members.end(position) }
    }

    /// Stops a member. Repeated calls do nothing.
    func end(_ position: Int) async {
        if ended.withLock({ $0.insert(position).inserted }) { await servers[position].stop() }
    }

    /// Waits until every member is a voter, has caught up with the first member, and verifies tokens.
    func settle() async throws {
        while await served[0].member.status().members.count(where: { $0.role == .voter }) < served.count {
            try await served[0].betweenQuestions()
        }
        for member in served {
            try await member.member.waitUntilApplied(served[0].member.view.index)
            try await member.untilFresh()
        }
    }

    /// These are below the ephemeral range. Another test's connection could take an ephemeral port before a member
    /// listens on it.
    private static let unusedPorts = Mutex<[UInt16]>((28_000..<30_000).shuffled())

    /// Returns ports that have no listener and that no other test in this run was given.
    static func freePorts(_ count: Int, on loop: EventLoop) async throws -> [UInt16] {
        var found: [UInt16] = []
        while found.count < count {
            let next: UInt16? = unusedPorts.withLock { $0.popLast() }
            let port = try #require(next, "no port is free")
            if await isFree(port, on: loop) { found.append(port) }
        }
        return found
    }

    private static func isFree(_ port: UInt16, on loop: EventLoop) async -> Bool {
        await withCheckedContinuation { (continuation: CheckedContinuation<Bool, Never>) in
            loop.execute {
                let listener = try? StreamListener.listen(on: .loopback(port: port), loop: loop) { $0.close() }
                listener?.close()
                continuation.resume(returning: listener != nil)
            }
        }
    }
}
