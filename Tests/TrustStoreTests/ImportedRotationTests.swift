import JOSE
import Raft
import Testing

@testable import TrustStore

@Suite("Importing rotated API keys")
struct ImportedRotationTests {
    private typealias Keys = APIKeyCommandTests

    private static let id = Keys.hash(101).tokenID
    private static let overlapEnd = Fixtures.startSeconds + 86_400
    private static let moved = key(102, replacing: [101])

    /// The formats of feature level 7. Each is accepted if they are applied in order.
    static let changes: [any Change] = [
        Keys.importing([moved]), rotation(from: 102, to: key(103, replacing: [102, 101])), NoteRequest(["12", "13"]),
        Keys.importing([partial]),
        ImportKeyRotations.parts(of: [.init(of: partialRecord, to: Keys.key(112))])[0],
    ]

    private static let partial = Keys.key(111, expiresAt: overlapEnd).rotated(id: Keys.hash(111).tokenID, replacing: [])
        .awaitingCurrentSecret

    private static var partialRecord: NamedTokenRecord {
        var record = NamedTokenRecord(token: Keys.created(111))
        record.token.apiKey = partial.secret
        return record
    }

    private static func key(_ current: Int, replacing replaced: [Int]) -> ImportAPIKeys.Key {
        Keys.key(current).rotated(id: id, replacing: replaced.map { Keys.key($0, expiresAt: overlapEnd) })
    }

    private static func rotation(from current: Int, to key: ImportAPIKeys.Key) -> ImportKeyRotations {
        var record = NamedTokenRecord(token: Keys.created(current))
        record.token.id = id
        return ImportKeyRotations.parts(of: [.init(of: record, to: key.secret)])[0]
    }

    private func log() -> Log {
        var log = Log.founded()
        #expect(log.apply(Keys.importing([Self.moved])).result.map(ImportAPIKeys.counts) == [2, 0, 0, 0])
        return log
    }

    @Test("each secret finds the key, also after a restart")
    func lookup() throws {
        var log = log()
        log.apply(Self.rotation(from: 102, to: Self.key(103, replacing: [102])))
        for state in [log.state, try log.reloaded()] {
            #expect([101, 102, 103].map { state.apiKey(withHash: Keys.hash($0))?.id } == [Self.id, Self.id, Self.id])
        }
    }

    @Test("a rotation is rejected if the key has another secret by now, or is revoked")
    func conflicts() {
        var log = log()
        #expect(log.apply(Self.rotation(from: 101, to: Self.key(103, replacing: []))).refusal != nil)
        log.apply(RevokeToken(tokenID: Self.id, expiresAt: nil, reason: nil))
        #expect(log.apply(Self.rotation(from: 102, to: Self.key(103, replacing: []))).refusal == .apiKeyRevoked)
        #expect(log.state.namedTokens[Self.id]?.apiKey?.hash == Keys.hash(102))
    }

    @Test("a rotation does not restore an overlap that was ended")
    func endedOverlap() throws {
        var log = log()
        log.apply(Self.rotation(from: 102, to: Self.key(103, replacing: [102, 101])))
        var edit = APIKeyEdit(of: try #require(log.state.namedTokens[Self.id]))
        edit.endsOverlap = true
        log.apply(EditAPIKeys([edit]))
        log.apply(Self.rotation(from: 103, to: Self.key(104, replacing: [103, 102, 101])))
        #expect(log.state.namedTokens[Self.id]?.apiKey?.hashes == [Keys.hash(104), Keys.hash(103)])
    }

    @Test("a restore counts a rotation as a removal of access")
    func removesAccess() {
        var log = log()
        let before = log.state
        let rotation = Self.rotation(from: 102, to: Self.key(103, replacing: []))
        log.apply(rotation)
        let proposal = Proposal(
            requestID: log.nextRequest(), proposedAfter: .zero, actor: Fixtures.actor, change: rotation)
        #expect(Command(proposal, stampedAtMilliseconds: 0).removesAccess(from: before, to: log.state))
    }

    @Test("the largest keys are divided into entries that fit")
    func sizes() {
        let keys = (1...600).map { Self.key($0, replacing: Array(1_000..<1_000 + StateLimits.previousSecretsMax)) }
        for part in ImportAPIKeys.parts(of: keys) {
            #expect(RecordEncoder.encode(part).count <= ImportAPIKeys.bytesMax)
        }
    }
}
