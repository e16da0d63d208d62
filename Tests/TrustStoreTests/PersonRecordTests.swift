import HashTreeCollections
import Testing

@testable import TrustStore

@Suite("The table of people")
struct PersonRecordTests {
    static let changes: [any Change] = [
        NoteSignIn(person(1)), SuspendSubject("corp:1", reason: nil, person: "AAAAAAAAAAAAAAAA"), ForgetPeople(),
    ]

    private static func person(_ number: Int, at time: Int64 = Fixtures.startSeconds) -> PersonRecord {
        PersonRecord(
            subject: "corp:\(number)", name: "Pat", email: "\(number)@example.com", scopes: ["admin"], signedInAt: time)
    }

    @Test("only a change or a new day is news")
    func news() throws {
        var log = Log.founded()
        log.apply(NoteSignIn(Self.person(1)))
        var renamed = Self.person(1)
        renamed.name = "Kim"
        let later = [Self.person(1), Self.person(1, at: Fixtures.startSeconds + 86_400), renamed]
        #expect(later.map { NoteSignIn($0).isNews(in: log.state) } == [false, true, true])
        #expect(try log.reloaded().people(withAddress: "1@EXAMPLE.com") == [Self.person(1)])
    }

    @Test("a person is forgotten 400 days after the last sign-in")
    func retention() {
        var log = Log.founded()
        log.apply(NoteSignIn(Self.person(1)))
        log.apply(ForgetPeople(), after: PersonRecord.retentionSeconds * 1_000)
        #expect(log.state.person("corp:1") != nil)
        log.apply(ForgetPeople(), after: 1_000)
        #expect(log.state.person("corp:1") == nil)
    }

    @Test("beyond the limit, the person with the oldest sign-in is forgotten")
    func limit() {
        var log = Log.founded()
        for number in 0..<PersonRecord.countMax { log.insert(Self.person(number, at: Int64(number))) }
        log.apply(NoteSignIn(Self.person(1)))
        #expect(log.state.person("corp:0") != nil)
        log.apply(NoteSignIn(Self.person(-1)))
        #expect(log.state[PersonRecord.self].count == PersonRecord.countMax && log.state.person("corp:0") == nil)
    }

    @Test("members of the previous release get none of the new entries")
    func level() {
        var client = Fixtures.client(1)
        client.chosenID = "shop/checkout"
        let role = PutRole(
            name: "a", newID: "a", limits: RoleLimits(allow: [.clients], subjects: ["a"], audiences: ["a"]))
        for change in Self.changes + [client, role] { #expect(change.featureLevel == 9, "\(change)") }
    }
}
