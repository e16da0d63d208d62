import HashTreeCollections
import JOSE
import Raft
import Testing

@testable import TrustStore

@Suite("Clients with a secret")
struct OAuthClientCommandTests {
    private static let client = Fixtures.client(1, secret: 1)

    private func changed(_ log: inout Log, secret: UInt8, overlap seconds: Int64, after milliseconds: Int64 = 0) {
        let change = ChangeOAuthClient(
            id: Self.client.id, secret: .init(hash: Fixtures.secretHash(secret), formerSeconds: seconds))
        #expect(log.apply(change, after: milliseconds).refusal == nil)
    }

    @Test("a new secret invalidates the old one immediately or after the overlap")
    func rotation() throws {
        var log = Log.founded()
        log.apply(Self.client)
        func good(at seconds: Int64 = 0) -> [UInt8] {
            (log.state.oauthClients[Self.client.id]?.secretHashes(at: Fixtures.startSeconds + seconds) ?? [])
                .compactMap(\.first)
        }
        #expect(good() == [1])
        changed(&log, secret: 2, overlap: 60)
        #expect(good(at: 59) == [2, 1] && good(at: 60) == [2])
        changed(&log, secret: 3, overlap: 60)
        #expect(good(at: 59) == [3, 2, 1])
        changed(&log, secret: 4, overlap: 0)
        #expect(good() == [4])
        #expect(try log.reloaded() == log.state)
    }

    @Test("a client ID must be unique, and an unknown client cannot be changed or removed")
    func refusals() {
        var log = Log.founded()
        #expect(log.apply(ChangeOAuthClient(id: Self.client.id, name: "n")).refusal == .clientUnknown)
        #expect(log.apply(RemoveOAuthClient(id: Self.client.id)).refusal == .clientUnknown)
        #expect(log.apply(Self.client).refusal == nil)
        #expect(log.apply(Self.client).refusal == .clientExists)
        var other = Self.client
        other.id = "somebody"
        #expect(log.apply(other).refusal == .invalid, "tokens tell clients by the form of their ids")
        #expect(log.apply(RemoveOAuthClient(id: Self.client.id)).refusal == nil)
        #expect(log.state.oauthClients.isEmpty)
    }

    @Test("setting the time back does not extend the validity of an old secret")
    func timeSetBack() throws {
        var log = Log.founded()
        log.apply(Fixtures.key("k1", .es256, .pending(activateInSeconds: nil)))
        log.apply(Self.client, after: 86_400_000)
        changed(&log, secret: 2, overlap: 60)
        #expect(log.apply(SetTime(seconds: Fixtures.startSeconds, keyIDs: ["k1"])).refusal == nil)
        #expect(
            log.state.oauthClients[Self.client.id]?.secretHashes(at: Fixtures.startSeconds) == [Fixtures.secretHash(2)])
        #expect(try log.reloaded() == log.state)
    }
}
