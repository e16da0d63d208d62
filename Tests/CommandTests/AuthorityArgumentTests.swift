import Testing

@testable import Commands
@testable import credence

@Suite("A CA as a command-line argument")
struct AuthorityArgumentTests {
    private static let authorities = [
        (name: "office", fingerprint: "3f9a00"), (name: "cafe", fingerprint: "3f9b00"),
        (name: "lab", fingerprint: "cafe00"),
    ]

    @Test(
        "a CA is found by its name, or by a fingerprint prefix in the format that openssl prints",
        arguments: [
            ("office", "3f9a00"), ("3f9a", "3f9a00"), ("sha256 Fingerprint=3F:9B", "3f9b00"), ("lab", "cafe00"),
            ("cafe0", "cafe00"),
        ])
    func found(text: String, fingerprint: String) throws {
        #expect(try AuthorityArgument.chosen(text, among: Self.authorities) == fingerprint)
    }

    @Test("an ambiguous or unknown CA is rejected", arguments: ["3f9", "cafe", "Office", "", "*", "cafe-0"])
    func refused(text: String) {
        #expect(throws: CommandFailure.self) { try AuthorityArgument.chosen(text, among: Self.authorities) }
    }
}
