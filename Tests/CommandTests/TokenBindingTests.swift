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
    func issuer() {
        let bound = TokenBinding(requested: [], for: staging, others: [Self.peer("prod", issuer: "https://p:1")])
        #expect(bound.audiences == ["https://s:1"] && bound.warning == nil)
        for other in [Self.peer("prod", issuer: "https://s:1"), Self.peer("prod", issuer: "x", addresses: ["s:1"])] {
            #expect(TokenBinding(requested: [], for: staging, others: [other]).warning?.contains("(prod)") == true)
        }
    }

    @Test("without a known issuer URL, or with another audience, the command warns")
    func unbound() {
        let unknown = TokenBinding(requested: [], for: Self.peer("staging", issuer: nil), others: [])
        #expect(unknown.audiences.isEmpty && unknown.warning?.contains("every cluster") == true)
        let forService = TokenBinding(requested: ["api"], for: staging, others: [Self.peer("prod", issuer: nil)])
        #expect(forService.audiences == ["api"] && forService.warning?.contains("(prod)") == true)
        #expect(TokenBinding(requested: ["api"], for: staging, others: []).warning == nil)
    }
}
