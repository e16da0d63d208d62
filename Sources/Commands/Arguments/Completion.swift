import ArgumentParser
import HTTPTypes
import JOSE
import Notation

/// Shell completion of resource names.
enum Completion {
    /// - Parameter kind: A raw value of `NamesCommand.Kind`.
    static func names(_ kind: String) -> CompletionKind { .shellCommand("credence names \(kind) 2>/dev/null") }
}

/// Prints names for shell completion, one per line. Prints no names if no member responds.
struct NamesCommand: Verb {
    static let configuration = CommandConfiguration(
        commandName: "names", abstract: "Print resource names for shell completion.", shouldDisplay: false)
    @Argument var kind: Kind
    @OptionGroup var connection: ConnectionOptions

    enum Kind: String, ExpressibleByArgument, CaseIterable {
        case members, tokens, clients, certificates, authorities, issuers, roles, keys, settings
    }

    /// Short, because a user is waiting at the prompt.
    private static let patience: Duration = .seconds(2)

    func perform() async throws(CommandFailure) {
        let (target, field) =
            switch kind {
            case .members: ("/1.0/cluster/members?recursion=1", "server_name")
            case .tokens: ("/1.0/tokens?limit=1000", "name")
            case .certificates: ("/1.0/certificates?recursion=1&limit=1000&filter=type%20eq%20client", "name")
            case .authorities: ("/1.0/authorities?recursion=1", "name")
            case .clients: ("/1.0/clients?limit=1000", "name")
            case .issuers: (IssuerCommand.path, "name")
            case .roles: (RoleCommand.path, "name")
            case .keys: ("/1.0/keys", "id")
            case .settings: (ConfigCommand.path, "")
            }
        let answer = try await connection.remote().call(.get, target, body: nil, timeout: Self.patience)
        let names = answer.objectValue?.names ?? (answer.arrayValue ?? []).compactMap { $0[field]?.stringValue }
        for line in Self.candidates(names, shell: Terminal.environment("SAP_SHELL")) { Terminal.out(line) }
    }

    /// Only names that need no quoting are offered. The bash script expands each line and inserts it unquoted,
    /// and scripts that are already installed keep doing so.
    ///
    /// - Parameter shell: The name that the completion script exports.
    static func candidates(_ names: [String], shell: String?) -> [String] {
        Set(names).sorted().filter { name in
            // Any other name that starts with a hyphen would be parsed as an option.
            ShellWord.isPlain(name)
                && (name.utf8.first != UInt8(ascii: "-") || IdentifierArgument.protected([name]) != [name])
        }.map { name in
            // zsh reads the text after a colon as a description.
            shell == "zsh" ? name.unicodeScalars.map { $0 == ":" ? "\\:" : String($0) }.joined() : name
        }
    }
}
