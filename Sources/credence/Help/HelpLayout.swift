import ArgumentParser
import Commands

/// Shortens help text by moving the connection options and the rarely used commands to help topics.
enum HelpLayout {
    static let moreTitle: String = "More"

    private static let connectionHeading: String = ConnectionOptions.helpTitle.uppercased() + ":\n"

    /// Returns the text for `credence help TOPIC`, or nil if the arguments name no topic.
    static func topic(_ arguments: [String]) -> String? {
        switch arguments {
        case ["help", "all"]: arranged(Credence.helpMessage(), describesAll: true)
        case ["help", "connection"]:
            sections(of: CommandList.whoami.helpMessage()).first { $0.hasPrefix(connectionHeading) }.map {
                "Every command that connects to a member accepts these options, before or after\nthe subcommand.\n\n"
                    + $0
            }
        default: nil
        }
    }

    static func arranged(_ message: String, describesAll: Bool = false) -> String {
        // ArgumentParser appends this word to the title of each group.
        let all: [String] = sections(of: message.replacing(" SUBCOMMANDS:\n", with: ":\n"))
        let kept: [String] = all.filter { !$0.hasPrefix(connectionHeading) }.map {
            !describesAll && $0.hasPrefix(moreTitle.uppercased() + ":\n") ? moreSection : shorteningUsage($0)
        }
        let text: String = kept.joined(separator: "\n\n")
        guard kept.count < all.count else { return text }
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
