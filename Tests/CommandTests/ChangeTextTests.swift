import Bodies
import JOSE
import Testing
import TrustStore

@testable import Commands
@testable import credence

@Suite("The audit log on a terminal")
struct ChangeTextTests {
    private static let kinds = ChangeKind.all.map(\.name) + ["leader_began", "disk_probe", "voters_changed"]

    private static func entry(_ kind: String, _ summary: JSONObject) -> Body<AuditEntryFields> {
        var entry = Body<AuditEntryFields>()
        entry.index = 1_000_000
        entry.time = 1_800_000_000
        entry.kind = kind
        entry.summary = summary
        entry.outcome = "done"
        entry.actor = Body {
            $0.id = "admin"
            $0.method = "bearer"
        }
        return entry
    }

    @Test("every kind of change has a sentence")
    func everyKind() {
        for kind in Self.kinds { #expect(ChangeTemplate.of(kind: kind, summary: [:]) != nil, "\(kind)") }
    }

    @Test("a table has every word of every change", arguments: [80, 120])
    func width(width: Int) {
        let keyID = String(repeating: "k", count: 43)
        let fingerprint = String(repeating: "f", count: 64)
        let changes = ChangeText(entries: [])
        for kind in Self.kinds {
            let entry = Self.entry(kind, ["key_id": .string(keyID), "fingerprint": .string(fingerprint)])
            let table = Table(changes.columns, rows: [entry]).text(.plain, width: width)
            #expect(table.split(separator: "\n").allSatisfy { $0.count <= width }, "\(table)")
            let unwrapped = table.split(whereSeparator: \.isWhitespace).joined(separator: " ")
            #expect(unwrapped.contains(changes.text(of: entry)))
        }
    }

    @Test(
        "a sentence is followed by the other fields",
        arguments: [
            ("revoke_token", ["token_id": "t1"], "revoked token t1"),
            ("revoke_tokens", ["token_ids": ["t1", "t2"]], "revoked 2 tokens"),
            ("revoke", ["subject": "{a}", "before": 60], "revoked all tokens of {a}; before: 1970-01-01T00:01:00Z"),
            ("change_settings", ["settings": ["voters_max": 5]], "changed the settings: voters_max=5"),
            (
                "change_oauth_client", ["client": "c1", "claims": ["role": "web"], "token_type": "JWT"],
                #"changed client c1 (billing); claims: {"role":"web"}; token_type: JWT"#
            ),
            ("newer_kind", ["name": "x"], "made a change (newer_kind); name: x"),
        ] as [(String, JSONObject, String)])
    func sentence(kind: String, summary: JSONObject, text: String) {
        let changes = ChangeText(entries: [Self.entry("add_oauth_client", ["client": "c1", "name": "billing"])])
        #expect(changes.text(of: Self.entry(kind, summary)) == "admin " + text)
    }

    @Test("a voter is shown by name if a listed entry has it")
    func voters() {
        let changes = ChangeText(entries: [Self.entry("join_member", ["member": "id2", "member_name": "m2"])])
        let entry = Self.entry("voters_changed", ["voters": ["id1", "id2"]])
        #expect(changes.text(of: entry) == "The voters are now id1, m2")
    }

    @Test("a rejected change does not read as if it had been applied")
    func rejected() {
        var entry = Self.entry("remove_role", ["name": "shop"])
        entry.outcome = "refused"
        entry.code = "invalid"
        #expect(ChangeText(entries: []).text(of: entry) == "REJECTED (invalid): admin removed role shop")
    }
}
