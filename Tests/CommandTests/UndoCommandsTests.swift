import Notation
import Testing

@testable import Commands
@testable import credence

@Suite("The printed commands for an undo")
struct UndoCommandsTests {
    @Test(
        "each command in a message that connects to a member gets the option",
        arguments: [
            "run `credence revoke undo@ 7`, or `credence init`", "run `credence revoke@ - < 'a`b'`",
            "the owner \"my credence doctor\"", "run `credence revoke@ 'eve'\\''s credence doctor'`",
            "run `credence cluster remove@ m1 && credence cluster rotate-secrets@`",
            "run 'credence trust add NAME' on a member", "run `credence login --remote b`",
            "the user credence cannot",
            "run `credence doctor@` on Monday", "`credence revoke@ --kind owner 'Jenkins on AWS'`",
            "`credence revoke@ -- -x`",
            "run `credence revoke@ 'my credence doctor'`, or `credence doctor@`",
            "run `credence revoke@ 'a'\\''` on --remote b'`",
            "run `sudo -u credence credence member wipe`", "run `credence subject resume@ bob`",
        ])
    func commandsInMessage(template: String) {
        let message = template.replacing("@", with: "")
        let completed = SuggestedCommands.adding(
            ["--remote", "a"], toCommandsIn: message, of: Credence.self)
        #expect(completed == template.replacing("@", with: " --remote a"))
    }

    @Test("no name changes where the option goes, and no name is changed", arguments: UInt64(0)..<200)
    func names(seed: UInt64) {
        var random = SplitMix64(seed: seed)
        let pieces = ["`", "'", "\"", "\\", " ", " && ", "credence doctor", " --remote ", "\u{301}", "\u{200D}", "é"]
        let name = ShellWord.quoted("a" + (0..<6).compactMap { _ in pieces.randomElement(using: &random) }.joined())
        func message(_ option: String) -> String {
            "run `credence revoke\(option) \(name) && credence doctor\(option)`, or `credence doctor\(option)`"
        }
        let completed = SuggestedCommands.adding(["--remote", "a"], toCommandsIn: message(""), of: Credence.self)
        #expect(completed == message(" --remote a"))
    }

    @Test("the descendants and the owner have separate lines")
    func labels() {
        #expect(
            UndoCommands(ids: ["7", "8", "9"], descendantIDs: ["9"]).lines(withDescendants: true) == [
                "To bring back the descendants, as an administrator: credence revoke undo 9",
                "To bring back the owner's own credentials, INCLUDING ANY THAT LEAKED: credence revoke undo 8 && credence revoke undo 7",
            ])
    }

    @Test("without descendants, one line undoes everything, in a loop if it is long")
    func withoutDescendants() {
        #expect(
            UndoCommands(ids: (1...6).map(String.init)).lines(withDescendants: false) == [
                "To undo this as an administrator: for id in 6 5 4 3 2 1; do credence revoke undo $id; done"
            ])
    }
}
