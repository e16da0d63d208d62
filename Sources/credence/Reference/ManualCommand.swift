import ArgumentParser
import Commands

/// For packages, not for people: they call man(1).
struct ManualCommand: Verb {
    static let configuration = CommandConfiguration(
        commandName: "manual", abstract: "Print a manual page, or list all manual pages.", shouldDisplay: false)

    @Argument(help: "Name of the page, such as credence or credence-token.") var name = "credence"
    @Flag(help: "List the page names, one per line.") var list = false

    func perform() async throws(CommandFailure) {
        let pages = ManualPage.all
        if list { return Terminal.out(pages.map(\.name).joined(separator: "\n")) }
        guard let page = pages.first(where: { $0.name == name }) else {
            throw .usage("unknown manual page \(name); the pages are \(pages.map(\.name).joined(separator: ", "))")
        }
        Terminal.write(page.text, to: 1)
    }
}
