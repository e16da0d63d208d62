import Cluster
import HashTreeCollections
import JOSE
import Testing
import TrustStore

@testable import API

@Suite("Rehearsals")
struct RehearsalTests {
    @Test("a change that bypasses the rehearsal is rejected, and does not reach the log")
    func bypass() async throws {
        try await ServedMember.with { served async throws in
            let member = served.member
            let change = RevokeToken(tokenID: "rehearsed", expiresAt: nil, reason: nil)
            let rehearsal = Rehearsal(startingFrom: member.view)
            await Rehearsal.$current.withValue(rehearsal) {
                _ = await #expect(throws: ProposeError.self) {
                    try await member.propose(part: change, by: .system, timeout: .seconds(30))
                }
            }
            try await member.readBarrier()
            #expect(!member.view.state.revokedTokens.contains("rehearsed"))
            _ = try await member.propose(part: change, by: .system, timeout: .seconds(30))
            #expect(member.view.state.revokedTokens.contains("rehearsed"))
        }
    }

    @Test("only the routes that change the configuration can be rehearsed")
    func routes() {
        let nouns = ["Authority", "Certificate", "Client", "Issuer", "Role"]
        let expected = ["updateSettings"] + nouns.flatMap { ["create\($0)", "update\($0)", "delete\($0)"] }
        let declared = EndpointTable.all.endpoints.map(\.document).filter(\.canBeRehearsed).map(\.id)
        #expect(Set(declared) == Set(expected))
    }
}
