import Testing
import Tokens

@testable import Cluster

@Suite("Issuing a token right after a revocation")
struct MintingPatienceTests {
    @Test(
        "issuing waits a limited number of times for a slowed cluster clock to pass the revocation",
        arguments: [(3, true), (Member.revocationWaitsMax + 1, false)])
    func slowTime(refusals: Int, isMade: Bool) async throws {
        let home = try TestDirectory()
        let member = try await home.ready()
        var asked = 0
        let made = try? await member.afterRevocation { (_, now) throws(MintError) in
            asked += 1
            if asked <= refusals { throw .dead(.subjectRevoked, until: now) }
            return now
        }
        #expect((made != nil) == isMade)
        #expect(asked == min(refusals, Member.revocationWaitsMax) + 1)
        await member.stop()
    }
}
