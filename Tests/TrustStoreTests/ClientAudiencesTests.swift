import Testing

@testable import TrustStore

@Suite("Stored audiences of clients and issuer rules")
struct ClientAudiencesTests {
    /// `Fixtures.allBodies` includes them, so the golden file records their format.
    static var changes: [any Change] {
        var client = Fixtures.client(1)
        var edit = ChangeOAuthClient(id: Fixtures.client(1).id)
        var rule = Fixtures.rule
        client.audiences = ["reports", "*.shop"]
        client.exchangeFrom = ["gateway"]
        edit.audiences = []
        edit.exchangeFrom = []
        rule.audiences = ["docs"]
        return [client, edit, AddIssuerRule(rule, to: "github")]
    }
}
