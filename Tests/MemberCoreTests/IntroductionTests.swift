import Raft
import Testing

@testable import MemberCore

@Suite("Introducing unknown members")
struct IntroductionTests {
    private static let own = peer(1), known = peer(2), other = peer(3), new = peer(9)
    private static let listener = Introductions.Listener(
        id: own.id, publicKey: own.publicKey, appliedIndex: LogIndex(10),
        voters: [own.id, known.id, other.id, peer(4).id, peer(5).id],
        peers: [known, other, peer(4), peer(5)])

    private static func peer(_ number: UInt8) -> Peer {
        Peer(
            id: MemberID(high: 0, low: UInt64(number)), name: "m\(number)", addresses: ["127.0.0.1:\(number)"],
            publicKey: [number, 0, 1])
    }

    private static func roster(_ members: [Peer], index: UInt64 = 10, isCurrent: Bool = true) -> PeerRoster {
        PeerRoster(index: LogIndex(index), isCurrent: isCurrent, members: members)
    }

    private func newcomers(_ told: [(Peer, PeerRoster)]) -> [MemberID] {
        var introductions = Introductions()
        introductions.ask(told.map(\.0.id))
        for (teller, roster) in told { introductions.heard(roster, from: teller.id) }
        return introductions.newcomers(to: Self.listener).map(\.id)
    }

    @Test("one known, up-to-date member can introduce a new member")
    func believed() {
        #expect(newcomers([(Self.known, Self.roster([Self.own, Self.known, Self.new]))]) == [Self.new.id])
    }

    @Test("a roster is ignored if its sender is unknown, unlisted or behind, or lacks the listener's key")
    func refused() {
        let stranger = Self.peer(7)
        let impostor = Peer(id: Self.own.id, name: "m1", addresses: [], publicKey: [6])
        let refused: [(Peer, PeerRoster)] = [
            (stranger, Self.roster([Self.own, stranger, Self.new])), (Self.known, Self.roster([Self.own, Self.new])),
            (Self.known, Self.roster([Self.known, Self.new])),
            (Self.known, Self.roster([impostor, Self.known, Self.new])),
            (Self.known, Self.roster([Self.own, Self.known, Self.new], index: 9)),
        ]
        for told in refused { #expect(newcomers([told]).isEmpty, "\(told)") }
    }

    @Test("a removed member cannot introduce anyone, but a majority of the known voters can")
    func notCurrent() {
        let roster = Self.roster([Self.own, Self.known, Self.other, Self.new], isCurrent: false)
        #expect(newcomers([(Self.known, roster)]).isEmpty)
        #expect(newcomers([(Self.known, roster), (Self.other, roster)]) == [Self.new.id])
        let current = Self.roster([Self.own, Self.other])
        #expect(
            newcomers([(Self.known, roster), (Self.other, current)]).isEmpty,
            "who is current is believed, and nobody else then")
    }

    @Test("a new member is ignored if only one of two rosters lists it, or if its key or ID is already known")
    func contradiction() {
        let whole = [Self.own, Self.known, Self.other]
        #expect(newcomers([(Self.known, Self.roster(whole + [Self.new])), (Self.other, Self.roster(whole))]).isEmpty)
        let sameKey = Peer(id: Self.new.id, name: "x", addresses: [], publicKey: Self.known.publicKey)
        let sameID = Peer(id: Self.other.id, name: "x", addresses: [], publicKey: Self.new.publicKey)
        #expect(newcomers([(Self.known, Self.roster([Self.own, Self.known, sameKey, sameID]))]).isEmpty)
    }

    @Test("an unrequested roster is ignored, and a roster counts only in its own round")
    func unasked() {
        var introductions = Introductions()
        introductions.heard(Self.roster([Self.own, Self.known, Self.new]), from: Self.known.id)
        #expect(introductions.newcomers(to: Self.listener).isEmpty)
        introductions.ask([Self.known.id])
        introductions.heard(Self.roster([Self.own, Self.known, Self.new]), from: Self.known.id)
        introductions.ask([Self.known.id])
        #expect(introductions.newcomers(to: Self.listener).isEmpty)
    }

    @Test("rosters and addresses round-trip, a roster is cut to its size limit, and bad addresses are rejected")
    func wire() throws {
        for frame in [
            PeerFrame.roster(Self.roster([Self.own, Self.new])), .rosterAsked, .reached(at: ["a:1", "[::1]:65535"]),
            .reached(at: []),
        ] {
            var bytes: [UInt8] = []
            frame.encode(into: &bytes)
            #expect(try PeerFrame(decoding: Array(bytes.dropFirst(PeerFrame.lengthBytes))) == frame)
            for count in PeerFrame.lengthBytes..<bytes.count - 1 {
                #expect(throws: PeerFrameError.self) {
                    try PeerFrame(decoding: Array(bytes[PeerFrame.lengthBytes...count]))
                }
            }
        }
        var bytes: [UInt8] = []
        PeerFrame.reached(at: ["no address"]).encode(into: &bytes)
        #expect(throws: PeerFrameError.self) { try PeerFrame(decoding: Array(bytes.dropFirst(PeerFrame.lengthBytes))) }

        let long = (0..<2_000).map { number in
            Peer(
                id: MemberID(high: 0, low: UInt64(number)), name: "m",
                addresses: Array(repeating: String(repeating: "a", count: 250) + ":1", count: 16),
                publicKey: [UInt8](repeating: 1, count: 4_096))
        }
        let roster = Self.roster(long)
        var whole: [UInt8] = []
        PeerFrame.roster(roster).encode(into: &whole)
        #expect(!roster.members.isEmpty && whole.count <= PeerRoster.membersBytesMax + 64)
    }

    @Test("a new peer address is tried next, all addresses take turns, and a wrong one displaces none")
    func places() {
        var places = PeerAddresses(["a:1", "b:1"], hints: ["h:1"])
        #expect((0..<4).map { _ in places.next() } == ["a:1", "b:1", "h:1", "a:1"])
        let isNew = places.add(["c:1", "a:1"])
        let isKnown = places.add(["c:1"])
        #expect(isNew && !isKnown)
        #expect((0..<4).map { _ in places.next() } == ["c:1", "h:1", "a:1", "b:1"])
        places.moved(to: ["c:1"])
        #expect((0..<4).map { _ in places.next() } == ["c:1", "a:1", "b:1", "h:1"])
    }
}
