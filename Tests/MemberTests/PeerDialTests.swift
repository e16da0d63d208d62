import Crypto
import EventLoop
import Raft
import TLS
import Testing

@testable import Cluster

@Suite("Dialling another member")
struct PeerDialTests {
    private enum Event: Equatable {
        case shown([UInt8])
        case connected
        case failed
    }

    private let own: MemberIdentity
    private let other: MemberIdentity

    init() throws {
        own = try Self.identity(1)
        other = try Self.identity(2)
    }

    @Test("connects with whoever proves the pinned key")
    func pinnedKey() async throws {
        #expect(try await dialOther(pinning: other) == [.connected])
    }

    @Test("fails where another key is shown, and tells which")
    func otherKey() async throws {
        #expect(try await dialOther(pinning: Self.identity(3)) == [.shown(other.publicKey), .failed])
    }

    @Test("of the links that know of nothing but the same hint one dials, and so does each that has an address")
    func hintTurns() async throws {
        let loop = try EventLoop(name: "dial-test")
        defer { loop.shutdown() }
        let dialled: [Bool] = try await serving(on: loop) { [own, other] address, finish in
            let dialer = PeerDialer(loop: loop, identity: own) { _, _ in }
            let links = [[], [], [address], [address]].map { addresses in
                PeerLink(
                    to: MemberFile.Peer(
                        id: other.id, name: other.name, addresses: addresses, publicKey: other.publicKey),
                    hints: [address], dial: dialer,
                    connect: { _, _, _ in preconditionFailure("closed before the dial ends") }, onProblem: { _ in })
            }
            var turns = HintTurns()
            let now = MonotonicInstant.now()
            let dialled = links.map { $0.tick(now: now, hints: &turns) }
            for link in links { link.close() }
            finish(dialled)
        }
        #expect(dialled == [true, false, true, true])
    }

    private func dialOther(pinning expected: MemberIdentity) async throws -> [Event] {
        let loop = try EventLoop(name: "dial-test")
        defer { loop.shutdown() }
        let (events, tell) = AsyncStream.makeStream(of: Event.self)
        let last: Event = try await serving(on: loop) { [own] address, finish in
            let dialer = PeerDialer(loop: loop, identity: own) { key, _ in tell.yield(.shown(key)) }
            dialer.dial(address, attempt: 0, publicKey: expected.publicKey) { result in
                guard case .success(let dialled) = result else { return finish(.failed) }
                dialled.transport.close()
                finish(.connected)
            }
        }
        tell.finish()
        return await events.reduce(into: []) { $0.append($1) } + [last]
    }

    /// Runs `body` on the loop, with the address at which the other member shakes hands, until it calls `finish`.
    private func serving<Outcome: Sendable>(
        on loop: EventLoop, _ body: @escaping @Sendable (String, _ finish: @escaping (Outcome) -> Void) -> Void
    ) async throws -> Outcome {
        try await withCheckedThrowingContinuation { done in
            loop.execute { [other] in
                do {
                    let context = try TLSContext.server(
                        identity: other.tls, peerIdentity: nil, alpn: PeerProtocol.names)
                    var accepted: [TLSStream] = []
                    let listener = try StreamListener.listen(on: .loopback(port: 0), loop: loop) { stream in
                        guard let secure = try? TLSStream(over: stream, context: context) else { return stream.close() }
                        accepted.append(secure)
                        secure.start()
                    }
                    body("\(listener.localAddress)") { outcome in
                        listener.close()
                        for stream in accepted { stream.close() }
                        done.resume(returning: outcome)
                    }
                } catch {
                    done.resume(throwing: error)
                }
            }
        }
    }

    private static func identity(_ number: UInt64) throws -> MemberIdentity {
        try Founding(
            id: MemberID(high: 0, low: number), name: "n\(number)", advertise: ["127.0.0.1:8443"], now: 1_800_000_000
        ).identity
    }
}

extension MemberIdentity {
    fileprivate var publicKey: [UInt8] { certificate.subjectPublicKeyInfo }
}
