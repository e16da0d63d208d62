@testable import Commands
@testable import credence

/// The commands for docs/reference, in Markdown.
enum CommandReference {
    static var text: String {
        let root = CommandDescription.root
        var lines = [
            "# Commands", "",
            "This page is generated from the built-in help. The same text is available with `--help` and `man credence`. For shell completion, see `credence completion`.", "",
        ]
        for noun in root.subcommands { append(noun, to: &lines) }
        lines += ["## Connection and output options", ""]
        if let verb = root.verbs.first(where: \.isConnecting) {
            options(verb.arguments.filter(\.isForConnecting), to: &lines)
        }
        lines += ["## Environment variables", "", "| variable | meaning |", "| --- | --- |"]
        lines += Surroundings.variables.map { "| `\($0.0)` | \(cell($0.1)) |" }
        lines += ["", "## Exit codes", "", "| code | meaning |", "| --- | --- |"]
        lines += Surroundings.statuses.map { "| \($0.0) | \(cell($0.1)) |" }
        return lines.joined(separator: "\n") + "\n"
    }

    private static func append(_ noun: CommandDescription, to lines: inout [String]) {
        lines += ["## \(noun.line)", "", noun.abstract, ""]
        if noun.subcommands.isEmpty { return body(noun, to: &lines) }
        for verb in noun.verbs {
            lines += ["### \(verb.line)", "", verb.abstract, ""]
            body(verb, to: &lines)
        }
    }

    private static func body(_ verb: CommandDescription, to lines: inout [String]) {
        for block in verb.discussion.split(separator: "\n\n").map(String.init) {
            let isPreformatted = block.contains("\n")
            lines += isPreformatted ? ["```text", block, "```", ""] : [block, ""]
        }
        // The table lists the options.
        lines += ["    " + verb.synopsis.replacing(/( \[--[^\]]*\])+/, with: ""), ""]
        options(verb.ownArguments, to: &lines)
    }

    private static func options(_ arguments: [ArgumentDescription], to lines: inout [String]) {
        guard !arguments.isEmpty else { return }
        lines += ["| option | meaning |", "| --- | --- |"]
        lines += arguments.map { "| `\($0.signatures)` | \(cell($0.text))\($0.isOptional ? "" : " Required.") |" }
        lines.append("")
    }

    private static func cell(_ text: String) -> String { text.replacing("|", with: "\\|") }
}
