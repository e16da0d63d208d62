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
    private static let timeout: Duration = .seconds(2)

    func perform() async throws(CommandFailure) {
        let response = try await connection.remote().call(.get, target, body: nil, timeout: Self.timeout)
        for line in Self.candidates(names(in: response), shell: Terminal.environment("SAP_SHELL")) {
            Terminal.out(line)
        }
    }

    private var target: String {
        switch kind {
        case .members: "/1.0/cluster/members?recursion=1"
        case .tokens: "/1.0/tokens?limit=1000"
        case .certificates: "/1.0/certificates?recursion=1&limit=1000&filter=type%20eq%20client"
        case .authorities: "/1.0/authorities?recursion=1"
        case .clients: "/1.0/clients?limit=1000"
        case .issuers: IssuerCommand.path
        case .roles: RoleCommand.path
        case .keys: "/1.0/keys"
        case .settings: ConfigCommand.path
        }
    }

    /// The field of a list item that has its name. The settings are not a list.
    private var nameField: String {
        switch kind {
        case .members: "server_name"
        case .keys: "id"
        case .tokens, .certificates, .authorities, .clients, .issuers, .roles: "name"
        case .settings: ""
        }
    }

    private func names(in response: JSON) -> [String] {
        if let settings = response.objectValue { return settings.names }
        return (response.arrayValue ?? []).compactMap { $0[nameField]?.stringValue }
    }

    /// Only names that need no quoting are offered. The bash script expands each line and inserts it unquoted,
    /// and scripts that are already installed keep doing so.
    ///
    /// - Parameter shell: The name that the completion script exports.
    static func candidates(_ names: [String], shell: String?) -> [String] {
        let offered = Set(names).sorted().filter { ShellWord.isPlain($0) && !isParsedAsOption($0) }
        return shell == "zsh" ? offered.map(escapingColons) : offered
    }

    /// A leading hyphen starts an option, unless `IdentifierArgument` recognizes the word as an ID. `protected` inserts
    /// `--` before an ID, so an unchanged list means that the word is not one.
    private static func isParsedAsOption(_ name: String) -> Bool {
        name.utf8.first == UInt8(ascii: "-") && IdentifierArgument.protected([name]) == [name]
    }

    /// zsh reads the text after a colon as a description.
    private static func escapingColons(_ name: String) -> String {
        name.unicodeScalars.map { $0 == ":" ? "\\:" : String($0) }.joined()
    }
}
