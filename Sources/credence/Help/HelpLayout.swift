import ArgumentParser
import Commands

/// Shortens help text by moving the connection options and the rarely used commands to help topics.
enum HelpLayout {
    /// The title of the group of rarely used commands.
    static let moreTitle: String = "More"

    private static let connectionHeading: String = ConnectionOptions.helpTitle.uppercased() + ":\n"

    /// Returns the text for `credence help TOPIC`, or nil if the arguments name no topic.
    static func topic(_ arguments: [String]) -> String? {
        switch arguments {
        case ["help", "all"]: arranged(Credence.helpMessage(), describesAll: true)
        case ["help", "connection"]: connectionTopic
        default: nil
        }
    }

    /// The text comes from the help of one command that has the connection options.
    private static var connectionTopic: String? {
        let all = sections(of: CommandList.whoami.helpMessage())
        guard let options = all.first(where: { $0.hasPrefix(connectionHeading) }) else { return nil }
        return "Every command that connects to a member accepts these options, before or after\nthe subcommand.\n\n"
            + options
    }

    /// Shortens a help text from ArgumentParser.
    ///
    /// - Parameter describesAll: Keep the descriptions of the rarely used commands.
    static func arranged(_ message: String, describesAll: Bool = false) -> String {
        // ArgumentParser appends this word to the title of each group.
        let all: [String] = sections(of: message.replacing(" SUBCOMMANDS:\n", with: ":\n"))
        var kept: [String] = []
        for section in all where !section.hasPrefix(connectionHeading) {
            let listsRareCommands = section.hasPrefix(moreTitle.uppercased() + ":\n")
            kept.append(listsRareCommands && !describesAll ? moreSection : shorteningUsage(section))
        }
        let text: String = kept.joined(separator: "\n\n")
        let hadConnectionOptions = kept.count < all.count
        guard hadConnectionOptions else { return text }
        return text + (text.hasSuffix("\n") ? "\n" : "\n\n")
            + "See 'credence help connection' for --address, --token, --format and others."
    }

    private static func sections(of message: String) -> [String] {
        message.split(separator: "\n\n", omittingEmptySubsequences: false).map(String.init)
    }

    private static var moreSection: String {
        let names: [String] = Credence.configuration.groupedSubcommands.filter { $0.name == moreTitle }
            .flatMap(\.subcommands).filter { $0.configuration.shouldDisplay }.map { $0._commandName }
        return """
            \(moreTitle.uppercased()):
              \(names.joined(separator: ", "))

              See 'credence help all' for a description of these commands.
              See 'credence help connection' for how to select a cluster and authenticate.
            """
    }

    /// Replaces the connection options in a usage line, from the first to the last of them, with one placeholder.
    private static func shorteningUsage(_ section: String) -> String {
        guard let first: Range<String.Index> = section.firstRange(of: "[--address <address>] [--token <token>]"),
            let last: Range<String.Index> = section[first.upperBound...].firstRange(of: "[--format <format>]")
        else { return section }
        return String(section[..<first.lowerBound]) + "[<connection options>]" + String(section[last.upperBound...])
    }
}
