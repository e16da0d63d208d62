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

    @Test("connects to a peer that proves possession of the pinned key")
    func pinnedKey() async throws {
        #expect(try await dialOther(pinning: other) == [.connected])
    }

    @Test("fails if the peer presents another key, and reports that key")
    func otherKey() async throws {
        #expect(try await dialOther(pinning: Self.identity(3)) == [.shown(other.publicKey), .failed])
    }

    @Test("only one of the links that share a seed address dials it, and every link with its own address dials")
    func hintTurns() async throws {
        let loop = try EventLoop(name: "dial-test")
        defer { loop.shutdown() }
        let dialled: [Bool] = try await serving(on: loop) { [own, other] address, finish in
            let dialer = PeerDialer(loop: loop, identity: own) { _, _ in }
            let links = [[], [], [address], [address]].map { addresses in
                PeerLink(
                    to: Peer(
                        id: other.id, name: other.name, addresses: addresses, publicKey: other.publicKey),
                    hints: [address], dial: dialer,
                    connect: { _, _ in preconditionFailure("closed before the dial ends") }, onChange: {},
                    onProblem: { _ in })
            }
            var turns = SeedDialLimiter()
            let now = MonotonicInstant.now()
            let dialled = links.map { $0.dialIfDue(now: now, seeds: &turns) }
            for link in links { link.close() }
            finish(dialled)
        }
        #expect(dialled == [true, false, true, true])
    }

    @Test("replicas are dialled a few at a time, and a voter does not wait for them")
    func crowd() async throws {
        let loop = try EventLoop(name: "dial-test")
        defer { loop.shutdown() }
        let counts: [Int] = try await serving(on: loop) { [self] address, finish in
            let connections = connections(toMembers: 1...40, at: address, on: loop)
            let voters = [MemberID(high: 0, low: 1)]
            let now = MonotonicInstant.now()
            var counts: [Int] = []
            for sweep in 0..<2 {
                connections.dialUnconnected(except: voters, now: now + Connections.sweepPeriod * sweep)
                counts.append(connections.links.values.count(where: \.isDialing))
            }
            connections.dial(voters, now: now)
            counts.append(connections.links.values.count(where: \.isDialing))
            connections.closeLinks()
            finish(counts)
        }
        #expect(counts == [0, 0, 1].map { Connections.dialsAtOnceMax + $0 })
    }

    @Test("a replica is not dialled while it has an inbound connection")
    func connectedAlready() async throws {
        let loop = try EventLoop(name: "dial-test")
        defer { loop.shutdown() }
        let dialled: [Bool] = try await serving(on: loop) { [self] address, finish in
            let dialer = PeerDialer(loop: loop, identity: own) { _, _ in }
            dialer.dial(address, attempt: 0, publicKey: other.publicKey) { [self] result in
                guard let transport = try? result.get() else { return finish([]) }
                let connections = connections(toMembers: 2...2, at: address, on: loop)
                let inbound = connection(transport, isDialled: false)
                connections.accepted(inbound, from: other.id)
                inbound.start()
                var hello: [UInt8] = []
                PeerFrame.hello(
                    PeerHello(
                        clusterID: own.clusterID, member: other.id, featureLevel: 2,
                        lineage: Lineage(counter: 1, nonce: 1), known: nil)
                ).encode(into: &hello)
                transport.onBytes?(hello.span)
                let dialled = [0, 1].map { sweep in
                    connections.dialUnconnected(except: [], now: .now() + Connections.sweepPeriod * sweep)
                    connections.closeInbound { _, _ in true }
                    return connections.links.values.contains(where: \.isDialing)
                }
                connections.closeLinks()
                finish(dialled)
            }
        }
        #expect(dialled == [false, true])
    }

    @Test(
        "a new connection without traffic is closed at the second check, or later in a cluster of hundreds",
        arguments: [(3, [true, false, false, false]), (300, [true, true, true, false])])
    func silence(members: Int, lasts: [Bool]) async throws {
        let loop = try EventLoop(name: "dial-test")
        defer { loop.shutdown() }
        let found: [Bool] = try await serving(on: loop) { [self] address, finish in
            let connections = Connections()
            let later = LoopTimer(on: loop)
            func look() {
                guard let link = connections.links[other.id] else { return finish([]) }
                link.backoff = BackoffFactor(amongMembers: members)
                let found = [4, 5, 19, 20].map { seconds in
                    link.resetIfSilent(lastHeard: nil, now: .now() + .seconds(seconds))
                    return link.isReady
                }
                connections.closeLinks()
                finish(found)
            }
            _ = connections.link(to: [peer(2, at: address)]) { peer in
                link(to: peer, on: loop) { later.schedule(after: .zero, look) }
            }
            connections.dial([other.id], now: .now())
        }
        #expect(found == lasts)
    }

    /// Every peer has the key of `other`.
    private func peer(_ number: UInt64, at address: String) -> Peer {
        Peer(
            id: MemberID(high: 0, low: number), name: "n\(number)", addresses: [address], publicKey: other.publicKey)
    }

    private func connections(toMembers numbers: ClosedRange<UInt64>, at address: String, on loop: EventLoop)
        -> Connections
    {
        let connections = Connections()
        _ = connections.link(to: numbers.map { peer($0, at: address) }) { link(to: $0, on: loop) {} }
        return connections
    }

    private func link(to peer: Peer, on loop: EventLoop, onConnect: @escaping () -> Void) -> PeerLink {
        PeerLink(
            to: peer, hints: [], dial: PeerDialer(loop: loop, identity: own) { _, _ in },
            connect: { transport, _ in
                onConnect()
                return connection(transport, isDialled: true)
            }, onChange: {}, onProblem: { _ in })
    }

    private func connection(_ transport: any Transport, isDialled: Bool) -> PeerConnection {
        PeerConnection(
            transport, with: other.id, isDialled: isDialled, clusterID: own.clusterID,
            owner: PeerConnection.Owner(
                greeting: { [] }, objection: { _ in nil }, onHello: {}, onFrame: { _ in }, onGoodbye: { _ in },
                onFenced: { _ in }, onEnd: { _ in }))
    }

    private func dialOther(pinning expected: MemberIdentity) async throws -> [Event] {
        let loop = try EventLoop(name: "dial-test")
        defer { loop.shutdown() }
        let (events, tell) = AsyncStream.makeStream(of: Event.self)
        let last: Event = try await serving(on: loop) { [own] address, finish in
            let dialer = PeerDialer(loop: loop, identity: own) { key, _ in tell.yield(.shown(key)) }
            dialer.dial(address, attempt: 0, publicKey: expected.publicKey) { result in
                guard case .success(let dialled) = result else { return finish(.failed) }
                dialled.close()
                finish(.connected)
            }
        }
        tell.finish()
        return await events.reduce(into: []) { $0.append($1) } + [last]
    }

    /// Starts a TLS listener for `other`, runs `body` on the loop with its address, and waits until `body` calls
    /// `finish`.
    private func serving<Outcome: Sendable>(
        on loop: EventLoop, _ body: @escaping @Sendable (String, _ finish: @escaping (Outcome) -> Void) -> Void
    ) async throws -> Outcome {
        try await withCheckedThrowingContinuation { done in
            loop.execute { [other] in
                do {
                    let context = try TLSContext.server(
                        identity: other.tls, peerIdentity: nil, alpn: [PeerProtocol.name])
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
