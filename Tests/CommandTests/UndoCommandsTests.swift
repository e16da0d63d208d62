import Testing

@testable import Commands

@Suite("The printed commands for an undo")
struct UndoCommandsTests {
    @Test(
        "only the revoke commands in a message get the option",
        arguments: [
            "run `credence revoke undo 7@`, or `credence init`",
            "run `credence revoke - < 'a`b'@`", "a token named credence revoke x",
        ])
    func commandsInMessage(template: String) {
        let completed = SuggestedCommands.adding("--remote a", toCommandsIn: template.replacing("@", with: ""))
        #expect(completed == template.replacing("@", with: " --remote a"))
    }

    @Test("the option for the cluster never becomes an operand")
    func optionForCluster() {
        #expect(SuggestedCommands.adding("--remote a", to: "credence revoke x") == "credence revoke x --remote a")
        #expect(
            SuggestedCommands.adding("--remote a", to: "credence revoke -- -x") == "credence --remote a revoke -- -x")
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
