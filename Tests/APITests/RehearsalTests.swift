import Cluster
import HashTreeCollections
import JOSE
import Testing
import TrustStore

@testable import API

@Suite("Rehearsals")
struct RehearsalTests {
    @Test("a part of a long list goes to the destination that it is given")
    func parts() async throws {
        try await ServedMember.with { served async throws in
            let member = served.member
            let change = RevokeToken(tokenID: "rehearsed", expiresAt: nil, reason: nil)
            let rehearsal = Rehearsal(startingFrom: member.view)
            try await member.destination(for: rehearsal).commit(part: change, by: .system)
            try await member.readBarrier()
            #expect(rehearsal.view.state.revokedTokens.contains("rehearsed"))
            #expect(!member.view.state.revokedTokens.contains("rehearsed"))
            try await member.destination(for: nil).commit(part: change, by: .system, timeout: .seconds(30))
            #expect(member.view.state.revokedTokens.contains("rehearsed"))
        }
    }

    @Test("a rehearsed step that generates a secret does not reach the log")
    func secrets() async throws {
        try await ServedMember.with { served async throws in
            let enrollment: JSON = ["type": "client", "name": "kiosk", "token": true]
            let steps: JSON = [
                ["method": "POST", "path": "/1.0/certificates", "body": enrollment],
                [
                    "method": "POST", "path": "/1.0/clients",
                    "body": ["name": "orders", "scopes": ["read"], "audiences": ["@cluster"]],
                ],
            ]
            let result = try await served.operate("POST", "/1.0/rehearsals", ["steps": steps])
            try await served.member.readBarrier()
            #expect(result["failures"] == [])
            #expect(served.member.view.state.addTokens.isEmpty && served.member.view.state.oauthClients.isEmpty)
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
