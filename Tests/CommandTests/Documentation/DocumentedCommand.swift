import ArgumentParser

@testable import Commands
@testable import credence

/// A `credence` command that appears in the manual, an example file or a script.
struct DocumentedCommand {
    let line: Int
    let arguments: [String]
    /// A command in backticks within a sentence may omit required arguments.
    let isMention: Bool

    /// Why the real argument parser rejects the command, or nil if it accepts it.
    var problem: String? {
        // Error messages are quoted with an ellipsis in place of the subcommand.
        if isMention, arguments.first == "..." { return nil }
        // A wrapper that only forwards its arguments has nothing to check.
        if arguments == ["$@"] { return nil }
        // Variables and placeholders get a value that is valid both as a string and as a number.
        let words = arguments.filter { !["...", "$@", "$OPTIONS"].contains($0) }.map {
            $0.contains("$") || $0.wholeMatch(of: /[A-Z_]+/) != nil ? "1" : $0
        }
        var command: any ParsableCommand.Type = Credence.self
        for word in words.prefix(while: { !$0.hasPrefix("-") && $0 != "help" })
        where !command.configuration.subcommands.isEmpty {
            guard let subcommand = Self.subcommand(word, of: command) else {
                // A placeholder can stand for any subcommand, as in `credence COMMAND --help`.
                if word == "1" { return nil }
                if command.configuration.defaultSubcommand != nil { break }
                return "there is no subcommand '\(word)'"
            }
            command = subcommand
        }
        do {
            let parsed = try Credence.parseAsRoot(IdentifierArgument.protected(words))
            return parsed is any Noun && !isMention ? "a subcommand is missing" : nil
        } catch {
            guard Credence.exitCode(for: error) != .success else { return nil }
            let message = Credence.message(for: error)
            guard isMention, message.hasPrefix("Missing ") else { return message }
            // The parser reports a missing argument before it looks for unknown options.
            let help = [command, command.configuration.defaultSubcommand].compactMap {
                $0?.helpMessage(includeHidden: true)
            }
            let known = help.joined().matches(of: /--[a-z0-9\-]+/).map(\.output)
            return words.first { $0.hasPrefix("--") && !known.contains($0.prefix { $0 != "=" }) }.map {
                "there is no option '\($0)'"
            }
        }
    }

    private static func subcommand(_ name: String, of command: any ParsableCommand.Type) -> (any ParsableCommand.Type)?
    {
        command.configuration.subcommands.first { $0._commandName == name || $0.configuration.aliases.contains(name) }
    }
}

extension DocumentedCommand {
    /// Commands in shell blocks, indented blocks and backticks.
    static func all(inMarkdown text: String) -> [DocumentedCommand] {
        var language: Substring?
        return logicalLines(of: text).flatMap { (number: Int, line: String) -> [DocumentedCommand] in
            let content = line.drop(while: \.isWhitespace)
            if content.hasPrefix("```") {
                language = language == nil ? content.dropFirst(3).prefix { $0 != " " } : nil
                return []
            }
            if let language {
                return ["", "sh", "bash", "yaml", "ini"].contains(language) ? commands(in: line, at: number) : []
            }
            return line.hasPrefix("    ") && !line.contains("`")
                ? commands(in: line, at: number) : mentions(in: line, at: number)
        }
    }

    /// Commands in the code of a script or configuration file, and those that its comments indent or put in backticks.
    static func all(inExample text: String) -> [DocumentedCommand] {
        logicalLines(of: text).flatMap { (number: Int, line: String) -> [DocumentedCommand] in
            let content = line.drop(while: \.isWhitespace)
            guard content.hasPrefix("#") else { return commands(in: line, at: number) }
            let isCode = content.hasPrefix("#   ") && !content.contains("`")
            return isCode ? commands(in: String(content.dropFirst()), at: number) : mentions(in: line, at: number)
        }
    }

    private static func logicalLines(of text: String) -> [(number: Int, line: String)] {
        var lines: [(number: Int, line: String)] = []
        for (offset, line) in text.split(separator: "\n", omittingEmptySubsequences: false).enumerated() {
            if let previous = lines.last, previous.line.hasSuffix("\\") {
                lines[lines.count - 1].line = String(previous.line.dropLast()) + String(line.trimmingPrefix("#"))
            } else {
                lines.append((offset + 1, String(line)))
            }
        }
        return lines
    }

    private static func mentions(in line: String, at number: Int) -> [DocumentedCommand] {
        line.split(separator: "`", omittingEmptySubsequences: false).enumerated().filter { $0.offset % 2 == 1 }
            .flatMap { commands(in: String($0.element), at: number, isMention: true) }
    }

    private static func commands(in line: String, at number: Int, isMention: Bool = false) -> [DocumentedCommand] {
        guard line.contains("credence") else { return [] }
        let prefixes: Set<String> = ["if", "until", "while", "do", "then", "else", "exec", "sudo", "!", "{", "$", "--"]
        return ShellLexer.commands(in: line).compactMap { (words: [String]) -> DocumentedCommand? in
            let start = words.indices.dropLast().first { (index: Int) -> Bool in
                guard words[index].wholeMatch(of: #/(.*(bin|release|debug)/|\$)?credence/#) != nil else { return false }
                // Elsewhere the word is a user, unit or image name, unless a subcommand follows it.
                let isProgram = words[..<index].allSatisfy {
                    prefixes.contains($0) || $0.prefixMatch(of: /[A-Z_]+=/) != nil
                }
                return isProgram || subcommand(words[index + 1], of: Credence.self) != nil
            }
            return start.map {
                DocumentedCommand(line: number, arguments: Array(words[($0 + 1)...]), isMention: isMention)
            }
        }
    }
}
