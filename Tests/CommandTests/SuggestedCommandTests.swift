import ArgumentParser
import FoundationEssentials
import Testing

@testable import Commands
@testable import credence

@Suite("Commands that messages suggest")
struct SuggestedCommandTests {
    private static let sources = URL(filePath: #filePath).resolvingSymlinksInPath().deletingLastPathComponent()
        .appending(path: "../../Sources").standardized.path

    private static let selection = ["--remote", "REMOTE"]

    /// These files have stored refusals, log lines, and errors of the client library. The CLI prints none of them.
    private static let withoutMessages = [
        "TrustStore/Cluster/", "TrustStore/Log/RefusalWording", "Cluster/Duties/RenewCertificates", "CredenceClient/",
    ]

    /// The lines of source code that may have a message, with a placeholder for each interpolation.
    private static func messages() throws -> [(place: String, text: String)] {
        let paths = try FileManager.default.subpathsOfDirectory(atPath: sources).filter { $0.hasSuffix(".swift") }
        return try paths.sorted().flatMap { path in
            let text = String(decoding: try Data(contentsOf: URL(filePath: "\(sources)/\(path)")), as: UTF8.self)
            return text.split(separator: "\n", omittingEmptySubsequences: false).enumerated().filter { _, line in
                // Labels for hashes and keys, and the command for shell completion, also begin with the program's name.
                let isLabel = [".utf8)", "hashed(", "shellCommand("].contains { line.contains($0) }
                return line.contains("credence ") && line.contains("\"") && !isLabel
                    && !line.drop(while: \.isWhitespace).hasPrefix("//")
            }.map { ("\(path):\($0 + 1)", withoutInterpolations($1)) }
        }
    }

    private static func withoutInterpolations(_ line: Substring) -> String {
        var result = ""
        var depth = 0
        for character in line {
            if depth > 0 {
                depth += character == "(" ? 1 : character == ")" ? -1 : 0
            } else if character == "(", result.last == "\\" {
                result = result.dropLast() + "VALUE"
                depth = 1
            } else {
                result.append(character)
            }
        }
        return result
    }

    /// Without backticks, a command ends before the first word that is no subcommand, option or placeholder.
    private static func commands(in message: String) -> [[String]] {
        message.matches(of: /(`?)credence ([a-z][^`"<|&;,:()]*)/).compactMap { match in
            let text = match.1.isEmpty ? match.2.prefix { $0 != "'" } : match.2
            let words = text.split(separator: " ").map { String($0.hasSuffix(".") ? $0.dropLast() : $0) }
            guard match.1.isEmpty else { return words }
            var names = Credence.configuration.subcommands
            var command: [String] = []
            for word in words {
                if let subcommand = names.first(where: { $0._commandName == word }) {
                    names = subcommand.configuration.subcommands
                } else if command.isEmpty || word.first?.isLowercase == true {
                    break
                }
                command.append(word)
                if match.2.contains("\(word). ") { break }
            }
            return command.isEmpty ? nil : command
        }
    }

    private static func problems(in message: String) -> [String] {
        let completed = SuggestedCommands.adding(Self.selection, toCommandsIn: message, of: Credence.self)
        return commands(in: completed).compactMap { words in
            DocumentedCommand(line: 0, arguments: words, isMention: true).problem.map { "\(words): \($0)" }
        }
    }

    @Test("each one parses, with the option that selects the cluster")
    func parse() throws {
        let messages = try Self.messages()
        for (place, text) in messages {
            for problem in Self.problems(in: text) { Issue.record("\(place): \(problem)") }
        }
        let count = messages.flatMap { Self.commands(in: $0.text) }.count
        print("Parsed \(count) suggested commands")
        #expect(count > 300)
    }

    @Test(
        "an invalid one is reported",
        arguments: ["run `credence tokn list`", "run credence key rotate --nope, or wait", "see `credence role lst`"])
    func invalid(message: String) { #expect(Self.problems(in: message).count == 1) }

    @Test("only those for another machine, and those that are not printed as messages, go without the option")
    func otherMachines() throws {
        var withoutOption: Set<String> = []
        for (place, text) in try Self.messages() where !Self.withoutMessages.contains(where: place.hasPrefix) {
            let forOtherMachine = text.matches(of: /(`credence [^`]*`) (on |there)/).map { String($0.1) }
            for command in forOtherMachine {
                let completed = SuggestedCommands.adding(Self.selection, toCommandsIn: command, of: Credence.self)
                #expect(completed == command, "\(place): put a command for another machine in single quotes")
            }
            // A string that begins with the program's name is a whole command, which gets its mark where it is used.
            let marked = text.replacing(#/("|\\n)credence\s([^"\\]*)/#) { "`credence \($0.2)`" }
            let completed = SuggestedCommands.adding(Self.selection, toCommandsIn: marked, of: Credence.self)
            for words in Self.commands(in: completed) {
                let alone = "`credence " + words.joined(separator: " ")
                let needsOption =
                    SuggestedCommands.adding(Self.selection, toCommandsIn: alone, of: Credence.self) != alone
                if needsOption { withoutOption.insert(words.joined(separator: " ")) }
            }
        }
        #expect(
            withoutOption == [
                "audit export FILE", "audit verify", "cluster remove VALUE", "doctor", "member heal", "trust add NAME",
                "token create --subject NAME --scope", "trust remove VALUE", "trust renew",
            ])
    }
}
