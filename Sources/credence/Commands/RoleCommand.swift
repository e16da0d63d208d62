import ArgumentParser
import HTTP
import JOSE

struct RoleCommand: Noun {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "role", abstract: "Manage roles, which delegate a limited part of administration.",
        discussion: "A token, an OAuth client or a signed-in user holds a role through the scope role:NAME.",
        subcommands: [Create.self, List.self, Show.self, Edit.self, Remove.self])

    static let path: String = "/1.0/roles"

    static func target(_ name: String) -> String { "\(path)/\(PercentEncoding.encode(name))" }

    /// Prints the warnings about a role that was created or changed.
    fileprivate static func report(_ role: JSON, _ format: OutputFormat) {
        for warning in role["warnings"]?.arrayValue ?? [] { Terminal.error("WARNING: \(Table.cell(warning))") }
        if let text: String = format.text(of: role) { Terminal.out(text) }
    }

    /// A lifetime in the largest unit that divides it.
    static func lifetimeText(_ seconds: Int64) -> String {
        let units: [(seconds: Int64, suffix: String)] = [(86_400, "d"), (3_600, "h"), (60, "m")]
        return units.first { seconds % $0.seconds == 0 }.map { "\(seconds / $0.seconds)\($0.suffix)" } ?? "\(seconds)s"
    }
}

extension CommandFailure {
    /// True if the member accepted the caller's token, but the operation needs a scope that the token lacks.
    var isMissingScope: Bool {
        status == .refused && message.hasPrefix("not authorized: this operation requires the ")
    }
}

/// The options that set a role's limits.
struct RoleLimitOptions: ParsableArguments {
    @Option(
        help: "Permissions: tokens, certificates, revoke, audit or backup. Separate with commas or repeat the option.")
    var allow: [String] = []
    @Option(
        help:
            "Pattern for token subjects and certificate names. * matches any characters except /, and ** matches any characters. Can be repeated."
    )
    var subject: [String] = []
    @Option(
        name: [.customLong("scope"), .customLong("scopes")],
        help: "Pattern for the scopes of tokens, such as 'shop:*'. Separate with commas or repeat the option.")
    var scopes: [String] = []
    @Option(help: "Pattern for the audiences of tokens. Can be repeated.") var audience: [String] = []
    @Option(
        name: [.customLong("project"), .customLong("projects")],
        help: "Pattern for the projects of certificates. Separate with commas or repeat the option.")
    var projects: [String] = []
    @Option(
        help: "Longest lifetime of a token or certificate, in seconds or with a unit (12h, 30d). Use 0 for no limit.")
    var expiresInMax: String?

    /// Has only the options that were passed. An empty value gives an empty list.
    func body() throws(CommandFailure) -> JSONObject {
        var body: JSONObject = JSONObject()
        if !allow.isEmpty { body["allow"] = ClientCommand.names(allow) }
        if !subject.isEmpty { body["subjects"] = .strings(subject.filter { !$0.isEmpty }) }
        if !scopes.isEmpty { body["scopes"] = ClientCommand.names(scopes) }
        if !audience.isEmpty { body["audiences"] = .strings(audience.filter { !$0.isEmpty }) }
        if !projects.isEmpty { body["projects"] = ClientCommand.names(projects) }
        if let expiresInMax {
            body["expires_in_max"] = .integer(
                expiresInMax == "0" ? 0 : try Lifetime.seconds(expiresInMax, option: "--expires-in-max"))
        }
        return body
    }
}

extension RoleCommand {
    struct Create: Verb {
        static let configuration: CommandConfiguration = CommandConfiguration(
            abstract: "Create a role.",
            discussion: """
                Create the role before the tokens, clients and issuer rules that have its scope.

                Examples:
                  credence role create shop --allow tokens,revoke --subject 'shop/*' \\
                    --scope 'shop:*' --audience shop.example --expires-in-max 30d
                  credence role create collector --allow audit
                """)
        @Argument(help: "Name of the role.") var name: String
        @OptionGroup var limits: RoleLimitOptions
        @OptionGroup var existing: IfNotExists
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            var body: JSONObject = try limits.body()
            guard body["allow"] != nil else {
                throw .usage("--allow is required; pass one or more of tokens, certificates, revoke, audit and backup")
            }
            body["name"] = .string(name)
            let remote: Remote = try connection.remote()
            let exists: Bool = try await existing.skips("a role named \(name)", connection.format) {
                () async throws(CommandFailure) in
                try await remote.list(RoleCommand.path, id: "name").arrayValue?.first {
                    $0["name"]?.stringValue == name
                }
            }
            if exists { return }
            do throws(CommandFailure) {
                RoleCommand.report(try await remote.post(RoleCommand.path, body), connection.format)
            } catch {
                guard error == .refused("not found") else { throw error }
                throw .refused("this member does not support roles; upgrade every member to version 0.3.0 or later")
            }
        }
    }

    struct List: Verb {
        static let configuration: CommandConfiguration = CommandConfiguration(abstract: "List roles.")
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            connection.format.show(
                try await connection.remote().list(RoleCommand.path, id: "name"),
                columns: [
                    .init("NAME", "name"), .init("ALLOW", "allow"), .init("SUBJECTS", "subjects"),
                    .init("SCOPES", "scopes"), .init("AUDIENCES", "audiences"), .init("PROJECTS", "projects"),
                    .init("MAX LIFETIME") { role in
                        guard let seconds: Int64 = role["expires_in_max"]?.integerValue, seconds > 0 else { return nil }
                        return .string(RoleCommand.lifetimeText(seconds))
                    },
                ])
        }
    }

    struct Show: Verb {
        static let configuration: CommandConfiguration = CommandConfiguration(abstract: "Show a role.")
        @Argument(help: "Name of the role.", completion: Completion.names("roles")) var name: String
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            connection.format.show(try await connection.remote().get(RoleCommand.target(name)))
        }
    }

    struct Edit: Verb {
        static let configuration: CommandConfiguration = CommandConfiguration(
            abstract: "Change a role's permissions or limits.",
            discussion: """
                Each option replaces the current value. An empty value, such as --scope '', removes all patterns of \
                that kind. Tokens that were issued through the role are rejected if they exceed the new limits.

                Example:
                  credence role edit shop --scope shop:read --expires-in-max 7d
                """)
        @Argument(help: "Name of the role.", completion: Completion.names("roles")) var name: String
        @OptionGroup var limits: RoleLimitOptions
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            let body: JSONObject = try limits.body()
            guard !body.members.isEmpty else {
                throw .usage(
                    "nothing to change; pass --allow, --subject, --scope, --audience, --project or --expires-in-max")
            }
            RoleCommand.report(try await connection.remote().patch(RoleCommand.target(name), body), connection.format)
        }
    }

    struct Remove: Verb {
        static let configuration: CommandConfiguration = CommandConfiguration(
            abstract: "Delete a role and invalidate all tokens issued through it.",
            discussion: "Certificates that were issued through the role stay trusted. The command lists them.")
        @Argument(help: "Name of the role.", completion: Completion.names("roles")) var name: String
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            let result: JSON = try await connection.remote().delete(RoleCommand.target(name))
            if let text: String = connection.format.text(of: result) { return Terminal.out(text) }
            guard let certificates: [JSON] = result["certificates"]?.arrayValue, !certificates.isEmpty else { return }
            Terminal.error(
                "these certificates were issued through the role and stay trusted; see `credence revoke certificate`")
            connection.format.show(
                .array(certificates), columns: [.init("NAME", "name"), .init("FINGERPRINT", "fingerprint")])
        }
    }
}
