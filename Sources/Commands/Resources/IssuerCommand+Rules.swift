import ArgumentParser
import Bodies
import HTTP
import HTTPTypes
import JOSE

extension IssuerCommand {
    /// `credence issuer rule`.
    struct RuleCommand: Noun {
        static let configuration = CommandConfiguration(
            commandName: "rule",
            abstract: "Manage the rules that grant scopes to an issuer's tokens based on their claims.",
            subcommands: [Add.self, IssuerRuleTestCommand.self, Remove.self])

        struct Add: Verb {
            static let configuration = CommandConfiguration(
                abstract: "Add a rule that grants scopes to tokens with matching claims, and print its name.",
                discussion: """
                    In a value, * matches any characters except /, and ** matches any characters. A token must \
                    match every claim in the rule. If you name the same claim several times, one of its values \
                    must match. Write a nested claim as outer/inner, for example \
                    kubernetes.io/serviceaccount/name=deployer. The claims scope and scp are compared word by word.

                    Example:
                      credence issuer rule add github --scope orders:read \\
                        --match repository_id=456 --match 'ref=refs/heads/*'
                    """)
            @Argument(help: "Name of the issuer.", completion: Completion.names("issuers")) var issuer: String
            @Option(name: [.customLong("match")], help: "Claim to match, as CLAIM=VALUE. Can be repeated.") var matches:
                [String]
            @Option(
                name: [.customLong("scope"), .customLong("scopes")],
                help: "Scopes to grant to matching tokens. Separate with commas or repeat the option.") var scopes:
                [String]
            @Option(
                name: [.customLong("project"), .customLong("projects")],
                help: "Restrict matching tokens to this project. Can be repeated.") var projects: [String] = []
            @Option(
                help: "Audience for which matching tokens can be exchanged, or a pattern as for roles. Can be repeated."
            )
            var audience: [String] = []
            @Option(help: "Name of the rule, used to remove it. Default: a generated number.") var name: String?
            @OptionGroup var existing: IfNotExists
            @OptionGroup var connection: ConnectionOptions

            func perform() async throws(CommandFailure) {
                var body = Body<NewIssuerRuleFields>()
                body.match = try Self.claims(matches)
                body.scopes = ClientCommand.names(scopes)
                if let name { body.name = name }
                if !audience.isEmpty { body.audiences = audience }
                if !projects.isEmpty { body.projects = ClientCommand.names(projects) }
                guard projects.isEmpty || !body.projects.isEmpty else {
                    throw .usage(
                        "--project is empty; name a project, or omit the option for a rule without projects"
                    )
                }
                let exists = try await existing.skips("the rule", connection.format) {
                    () async throws(CommandFailure) in
                    try await ExistingResources(remote: connection.remote()).rule(body, of: issuer)
                }
                if exists { return }
                let rule = try await connection.remote().post(IssuerCommand.target(issuer) + "/rules", body.object)
                    .decoded(as: CreatedIssuerRuleFields.self)
                await UnknownRoleWarning.print(for: body.scopes, try connection.remote())
                Terminal.error(Table.printable("Added the rule \(rule.name) to the issuer \(issuer)."))
                Terminal.out(connection.format.text(of: rule.json) ?? Table.printable(rule.name))
            }

            /// Groups the values of `--match CLAIM=VALUE` by claim.
            static func claims(_ matches: [String]) throws(CommandFailure) -> JSONObject {
                var claims = JSONObject()
                for match in matches {
                    guard let sign = match.firstIndex(of: "="), sign != match.startIndex else {
                        throw .usage("--match \(match): expected CLAIM=VALUE, for example repository_id=456")
                    }
                    let claim = String(match[..<sign])
                    let value = String(match[match.index(after: sign)...])
                    let earlierValues = claims[claim]?.arrayValue ?? []
                    claims[claim] = .array(earlierValues + [.string(value)])
                }
                return claims
            }
        }

        struct Remove: Verb {
            static let configuration = CommandConfiguration(abstract: "Remove a rule from an issuer.")
            @Argument(help: "Name of the issuer.", completion: Completion.names("issuers")) var issuer: String
            @Argument(help: "Name of the rule, as shown by `credence issuer show`.") var rule: String
            @Flag(help: "Remove the rule even if tokens that also match a later rule would gain access.") var force =
                false
            @OptionGroup var connection: ConnectionOptions

            func perform() async throws(CommandFailure) {
                try await connection.remote().confirm(
                    .delete,
                    IssuerCommand.target(issuer) + "/rules/\(PercentEncoding.encode(rule))"
                        + (force ? "?force=true" : ""))
                Terminal.error(Table.printable("Removed the rule \(rule) from the issuer \(issuer)."))
            }
        }
    }
}
