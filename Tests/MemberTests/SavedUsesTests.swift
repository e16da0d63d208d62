import EventLoop
import HashTreeCollections
import JOSE
import Raft
import Testing
import Tokens
import TrustStore

@testable import Cluster

@Suite("Uses that are not in the log when a member stops", .serialized, .timeLimit(.minutes(30)))
struct SavedUsesTests {
    private let admin: TrustStore.Actor = OneMemberTests.admin

    /// Uses the bootstrap admin token, and stops the member without handing the use over.
    private func useAndStop(in home: TestDirectory) async throws -> String {
        let started: StartedMember = try await home.start()
        let member: Member = started.member
        try await member.untilFresh()
        try await member.until { $0.state.tracksUse }
        #expect(member.reason(of: try #require(started.adminToken)) == nil)
        await member.stop()
        let record: NamedTokenRecord = try #require(Array(member.view.state.namedTokens.values).first)
        #expect(record.lastUsedOn == nil)
        return record.id
    }

    @Test("a use survives a stop and a short second run, and its file is removed once the log has it")
    func restart() async throws {
        let home = try TestDirectory()
        let id: String = try await useAndStop(in: home)
        await (try home.start()).member.stop()

        let member: Member = try await home.ready()
        try await member.propose(ChangeSettings(SettingsChange([.useReportSeconds: 1])), by: admin)
        try await member.until { $0.state.namedTokens[id]?.lastUsedOn != nil }
        await member.stop()
        #expect(!PrivateFile.exists(home.path + "/uses.json"))
    }

    @Test("a damaged file does not prevent a start")
    func damaged() async throws {
        let home = try TestDirectory()
        _ = try await useAndStop(in: home)
        try PrivateFile.write(Array("{".utf8), to: home.path + "/uses.json")
        await (try home.ready()).stop()
        #expect(!PrivateFile.exists(home.path + "/uses.json"))
    }

    @Test("a wipe removes the file")
    func wipe() async throws {
        let home = try TestDirectory()
        _ = try await useAndStop(in: home)
        #expect(PrivateFile.exists(home.path + "/uses.json"))
        try Wiping(dataDirectory: home.path).run { _ in true }
        #expect(!PrivateFile.exists(home.path + "/uses.json"))
    }

    @Test("the file keeps every kind of credential, and another member ignores it")
    func format() throws {
        let home = try TestDirectory()
        try PrivateFile.makeDirectory(home.path)
        let uses: [UsedCredential: UTCDay] = [
            UsedCredential(.token, "t"): UTCDay(containing: 1_800_000_000),
            UsedCredential(.certificate, "abc"): UTCDay(containing: 1_700_000_000),
            UsedCredential(client: "c", secretHash: [1]): UTCDay(containing: 1_600_000_000),
        ]
        let file = UseFile(path: home.path + "/uses.json", member: MemberID(high: 1, low: 1))
        try file.write(uses)
        #expect(try file.read() == uses)
        #expect(try UseFile(path: file.path, member: MemberID(high: 1, low: 2)).read().isEmpty)
    }
}
