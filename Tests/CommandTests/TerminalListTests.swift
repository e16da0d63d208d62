import Bodies
import JOSE
import Testing

@testable import Commands

@Suite("Lists on a terminal")
struct TerminalListTests {
    @Test("a row that cannot fit stays intact, and does not widen the others")
    func overlongRow() {
        let long = String(repeating: "x", count: 43)
        let rows: [JSON] = [["id": "short"], ["id": .string(long)]]
        let table = Table([.init("ID", "id"), .init("SUBJECT", "id"), .init("STATUS") { _ in "active" }], rows: rows)
        let lines: [Substring] = table.text(.plain, width: 80).split(separator: "\n")
        let overflowing = lines.filter { $0.count > 80 }
        #expect(overflowing == ["\(long)  \(long)  active"])
    }

    @Test("a revoked token is named, except in output for scripts")
    func revokedToken() {
        var revocation = Body<RevocationFields>()
        revocation.tokenID = "t1"
        revocation.label = Body {
            $0.tokenName = "orders-42"
            $0.tokenSubject = "customer/42"
        }
        #expect(RevokeCommand.List.target(of: revocation, namesToken: true) == "t1 (orders-42 of customer/42)")
        #expect(RevokeCommand.List.target(of: revocation, namesToken: false) == "t1")
    }
}
