import Testing

@testable import Commands

@Suite("Binding a signed JWT to its cluster")
struct TokenBindingTests {
    private static func peer(_ name: String, issuer: String?, addresses: [String] = []) -> TokenBinding.Peer {
        TokenBinding.Peer(
            name: name, known: issuer.map { KnownCluster(issuer: $0, isTestCopy: false, addresses: addresses) })
    }

    private let staging = peer("staging", issuer: "https://s:1")

    @Test("the issuer URL is the audience, with a warning only if another cluster accepts it too")
    func issuer() throws {
        let bound = try TokenBinding(requested: [], for: staging, others: [Self.peer("prod", issuer: "https://p:1")])
        #expect(bound.audiences == ["https://s:1"] && bound.warning == nil)
        #expect(try TokenBinding(requested: ["@cluster"], for: staging, others: []).audiences == ["https://s:1"])
        for other in [Self.peer("prod", issuer: "https://s:1"), Self.peer("prod", issuer: "x", addresses: ["s:1"])] {
            #expect(try TokenBinding(requested: [], for: staging, others: [other]).warning?.contains("(prod)") == true)
        }
    }

    @Test("without a known issuer URL the command fails, and with another audience it warns")
    func unbound() throws {
        #expect(throws: CommandFailure.self) {
            try TokenBinding(requested: [], for: Self.peer("staging", issuer: nil), others: [])
        }
        let forService = try TokenBinding(requested: ["api"], for: staging, others: [Self.peer("prod", issuer: nil)])
        #expect(forService.audiences == ["api"] && forService.warning?.contains("(prod)") == true)
        #expect(try TokenBinding(requested: ["api"], for: staging, others: []).warning == nil)
    }
}
