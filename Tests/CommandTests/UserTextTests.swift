import Bodies
import Intake
import JOSE
import Notation
import Testing

@testable import API
@testable import Commands
@testable import credence

@Suite("Text from users in IDs, errors and output")
struct UserTextTests {
    private static let id = "1bEXmkPXJ1k-pEuHIoaFKQ"
    private static let token = "eyJhbGciOiJIUzI1NiJ9.eyJBbGxvdyI6WyJyZWFkIl19.c2lnbmF0dXJl"

    private func message(ofFile text: String, anyFormat: Bool = false) -> String? {
        #expect(throws: CommandFailure.self) { try TokenIDList.ids(in: text, file: "ids", anyFormat: anyFormat) }?
            .message
    }

    @Test(
        "an ID is found inside quotes, Markdown and list punctuation",
        arguments: [
            "ID", "'ID'", "`ID`", "**ID**", "__ID__", "“ID”", "- `ID`", "12. ID", "  \"ID\",", "| ID |", "'ID", "ID;;",
            "\u{200B}ID\u{A0}",
        ])
    func wrapped(form: String) throws {
        let line = form.replacing("ID", with: Self.id)
        let file = "# Leaked tokens\r\n\r\nToken ID\r\n|---|\r\n\(line)\r\n\(Self.id)\r\n```\r\n"
        #expect(try TokenIDList.ids(in: file, file: "ids", anyFormat: false) == [Self.id])
    }

    @Test(
        "any other line is rejected with its line number",
        arguments: [
            "leaked", "leaked_tokens_december", String(id.dropLast()), "\(id),alice", "\(id)\talice", "\(id) \(id)",
            "jti=\(id)", "# \(id)", "#NAME?", token, "jti",
        ])
    func rejected(line: String) {
        let message = message(ofFile: "\(Self.id)\r\n\r\n\(line)\r\n")
        #expect(message?.hasPrefix("line 3 of ids ") == true && message?.contains(Self.token) == false)
    }

    @Test(
        "the IDs of other systems need no flag",
        arguments: ["8f14e45f-ceea-467f-a0e6-5c1d3e7b9a10", "build-17", "4711"])
    func foreign(id: String) throws {
        #expect(try TokenIDList.ids(in: "jti\n\(id)\n", file: "ids", anyFormat: false) == [id])
    }

    @Test("--any-format accepts other IDs, but no columns")
    func anyFormat() throws {
        #expect(try TokenIDList.ids(in: "jti\n'urn:a:1'\n", file: "ids", anyFormat: true) == ["urn:a:1"])
        #expect(message(ofFile: "urn:a:1,alice", anyFormat: true)?.hasPrefix("line 1 ") == true)
    }

    @Test("random markup never turns an ID into another ID", arguments: UInt64(1)...4)
    func randomMarkup(seed: UInt64) {
        var generator = SplitMix64(seed: seed)
        func next(_ bound: Int) -> Int {
            Int(generator.next() >> 33) % bound
        }
        let marks = ["", "", "'", "\"", "`", "*", "_", "- ", " ", ",", "|", "\u{301}", "1. ", "(", ")"]
        var foundCount = 0
        for _ in 0..<500 {
            let id = Base64URL.encode((0..<(next(2) == 0 ? 16 : 32)).map { _ in UInt8(next(256)) })
            let before = (0..<next(3)).map { _ in marks[next(marks.count)] }
            let after = (0..<next(3)).map { _ in marks[next(marks.count)] }
            #expect(TokenIDText.isStandard(id))
            let line = before.joined() + id + after.joined()
            guard let found = try? TokenIDList.ids(in: line, file: "ids", anyFormat: false).first else { continue }
            #expect(found == id, "seed \(seed)")
            foundCount += 1
        }
        #expect(foundCount > 50)
    }

    @Test("markup is removed up to a limit")
    func layers() {
        let stars = String(repeating: "*", count: TokenIDText.layersMax)
        #expect(TokenIDText.unwrapped(stars + Self.id + stars) == Self.id)
        #expect(message(ofFile: "*" + stars + Self.id + stars + "*") != nil)
    }

    @Test("a revocation that the member does not confirm is an error")
    func confirmation() throws {
        #expect(throws: CommandFailure.self) { try RevocationCheck.require(Body { $0.confirmed = 1 }, count: 2) }
        try RevocationCheck.require(Body { $0.confirmed = 2 }, count: 2)
        #expect(throws: CommandFailure.self) { try RevocationCheck.require(Body(), count: 2) }
    }

    @Test("tokens and private keys are removed from errors")
    func redaction() {
        #expect(Redaction.applied(to: "\(Self.token):/ip4/x is no address") == "[redacted]:/ip4/x is no address")
        let key = "cannot read -----BEGIN EC PRIVATE KEY-----\nMHcCAQ\n-----END EC PRIVATE KEY-----; try again"
        #expect(!Redaction.applied(to: key).contains("MHcCAQ") && Redaction.applied(to: key).hasSuffix("try again"))
        #expect(Redaction.applied(to: "no token \(Self.id) in é") == "no token \(Self.id) in é")
    }

    @Test("CREDENCE_API_INFO may list several members, each with its own token")
    func apiInfoList() throws {
        let list = try APIInfo.list(parsing: "one:/ip4/192.0.2.1/tcp/1/http, two:/dns/b/tcp/2,")
        #expect(list.map(\.token) == ["one", "two"] && list.map(\.address.authority) == ["192.0.2.1:1", "b:2"])
        let tooMany = String(repeating: "/dns/b/tcp/2,", count: APIInfo.entriesMax + 1)
        for text in ["a:/dns/a/tcp/1/http;\(Self.token):/dns/b/tcp/2", tooMany] {
            let failure = #expect(throws: CommandFailure.self) { try APIInfo.list(parsing: text) }
            #expect(failure?.message.contains("eyJ") == false)
        }
    }

    @Test(
        "a CSV cell is never a formula and never ends early",
        arguments: [
            ("=2*21", "'=2*21"), ("+a", "'+a"), ("@a", "'@a"), ("-1+a()", "'-1+a()"), (" =a", "\"' =a\""),
            ("=\u{301}", "'=\u{301}"),
            ("a,\u{301}b", "\"a,\u{301}b\""), ("a\"\u{301}", "\"a\"\"\u{301}\""), ("a;=b", "\"a;=b\""), ("-12", "-12"),
            ("-bEXmkPXJ1k-pEuHIoaFKQ", "-bEXmkPXJ1k-pEuHIoaFKQ"),
        ])
    func csv(text: String, cell: String) {
        #expect(Array(CSVText.of(.string(text)).utf8) == Array(cell.utf8))
    }

    @Test("Prometheus labels are escaped by their bytes")
    func prometheus() {
        var metrics = PrometheusText()
        metrics.add("x", .gauge, "X.", [([("name", "a\"\u{301}\r\n\\\u{301}")], 1)])
        let line = metrics.text.utf8.split(separator: UInt8(ascii: "\n")).last.map(Array.init)
        #expect(line == Array("credence_x{name=\"a\\\"\u{301}\r\\n\\\\\u{301}\"} 1".utf8))
    }

    @Test("completion offers only names that need no quoting")
    func completion() {
        let names = [
            "desk", "a:b", "zoë", "$(x)", "`x`", "a;b", "a*", "a b", "~", "a'\u{301}", "--data=x",
            "-bEXmkPXJ1k-pEuHIoaFKQ",
        ]
        #expect(NamesCommand.candidates(names, shell: "bash") == ["-bEXmkPXJ1k-pEuHIoaFKQ", "a:b", "desk", "zoë"])
        #expect(NamesCommand.candidates(["a:b"], shell: "zsh") == ["a\\:b"])
    }

    @Test("a duration is not rounded to days")
    func days() throws {
        #expect(try Lifetime.days("48h", option: "--unused-for") == 2)
        for text in ["10 minutes", "36h"] {
            #expect(throws: CommandFailure.self) { try Lifetime.days(text, option: "--unused-for") }
        }
    }

    @Test(
        "a member that cannot decide does not make a credential invalid",
        arguments: ["member_stale", "clock_unsure", "secret_required"])
    func undecided(reason: String) throws {
        let failure = #expect(throws: CommandFailure.self) { try Verdict.requireDecided(reason) }
        #expect(failure?.status == .refused)
        try Verdict.requireDecided("expired")
    }
}
