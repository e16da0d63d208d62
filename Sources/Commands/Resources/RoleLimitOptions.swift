import ArgumentParser
import Bodies

/// The options that set a role's limits.
struct RoleLimitOptions: ParsableArguments {
    @Option(
        help:
            "Permissions: tokens, certificates, clients, revoke, audit, backup or introspect. Separate with commas or repeat the option."
    )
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
    @Option(help: "Pattern for the audiences of the tokens that the role issues or introspects. Can be repeated.")
    var audience: [String] = []
    @Option(
        name: [.customLong("project"), .customLong("projects")],
        help: "Pattern for the projects of certificates. Separate with commas or repeat the option.")
    var projects: [String] = []
    @Option(
        help: "Longest lifetime of a token or certificate, in seconds or with a unit (12h, 30d). Use 0 for no limit.")
    var expiresInMax: String?

    var permissions: [String]? { allow.isEmpty ? nil : ClientCommand.names(allow) }

    /// Has only the options that were passed. An empty value gives an empty list.
    func body() throws(CommandFailure) -> Body<RoleLimitFields> {
        var body = Body<RoleLimitFields>()
        if !subject.isEmpty { body.subjects = subject.filter { !$0.isEmpty } }
        if !scopes.isEmpty { body.scopes = ClientCommand.names(scopes) }
        if !audience.isEmpty { body.audiences = audience.filter { !$0.isEmpty } }
        if !projects.isEmpty { body.projects = ClientCommand.names(projects) }
        if expiresInMax == "0" {
            body.expiresInMax = 0
        } else if let expiresInMax {
            body.expiresInMax = try Lifetime.seconds(expiresInMax, option: "--expires-in-max")
        }
        return body
    }
}
