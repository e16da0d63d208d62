import ArgumentParser
import Bodies
import JOSE

/// `credence issuer rule test`.
struct IssuerRuleTestCommand: Verb {
    static let configuration = CommandConfiguration(
        commandName: "test", abstract: "Test an issuer's rules, or a new rule, against a sample token.",
        discussion: """
            Nothing is saved. The token's signature and expiry are not checked, so an expired token works. Exits with \
            code 4 if the issuer, audience or subject is wrong, or if no rule matches. With --match, the new rule must match.

            Example:
              credence issuer rule test github - --match repository_id=456
            """)
    @Argument(help: "Name of the issuer.", completion: Completion.names("issuers")) var issuer: String
    @Argument(help: "The sample token, or - to read it from standard input.") var token: String
    @Option(name: [.customLong("match")], help: "Claim that the new rule matches, as CLAIM=VALUE. Can be repeated.")
    var matches: [String] = []
    @Option(name: [.customLong("scope"), .customLong("scopes")], help: "Scopes that the new rule grants.")
    var scopes: [String] = []
    @Option(name: [.customLong("project"), .customLong("projects")], help: "Project of the new rule. Can be repeated.")
    var projects: [String] = []
    @OptionGroup var connection: ConnectionOptions

    private var hasNewRule: Bool { !matches.isEmpty }

    func perform() async throws(CommandFailure) {
        guard hasNewRule || (scopes.isEmpty && projects.isEmpty) else {
            throw .usage("--scope and --project describe a new rule, so they require --match")
        }
        var body = Body<IssuerTestRequestFields>()
        body.token = try TokenArgument.read(token)
        if hasNewRule {
            let claims: JSONObject = try IssuerCommand.RuleCommand.Add.claims(matches)
            body.rule = Body {
                $0.match = claims
                $0.scopes = ClientCommand.names(scopes)
                $0.projects = ClientCommand.names(projects)
            }
        }
        let result: Body<IssuerTestResultFields> = try await connection.remote().post(
            IssuerCommand.target(issuer) + "/test", body.object
        ).decoded(as: IssuerTestResultFields.self)
        if let text = connection.format.text(of: result.json) {
            Terminal.out(text)
        } else {
            show(result)
        }
        try requireMatch(result)
    }

    private func requireMatch(_ result: Body<IssuerTestResultFields>) throws(CommandFailure) {
        guard result.issuerMatches else { throw .tokenInvalid("the token's iss is not this issuer's URL") }
        guard result.audienceMatches else {
            throw .tokenInvalid("the token has none of the issuer's audiences")
        }
        guard result.subject != nil else { throw .tokenInvalid("the token has no subject") }
        if hasNewRule {
            // The member reports the new rule last.
            guard result.rules.last?.matches == true else {
                throw .tokenInvalid("the new rule does not match the token")
            }
        } else {
            guard result.rules.contains(where: \.matches) else { throw .tokenInvalid("no rule matches the token") }
        }
    }

    private func show(_ result: Body<IssuerTestResultFields>) {
        let rows: [JSON] = result.rules.flatMap { rule in
            rule.conditions.map { condition in
                var row: JSONObject = condition.object
                row["rule"] = .string(rule.name)
                return .object(row)
            }
        }
        connection.format.show(
            .array(rows),
            columns: [
                .init("RULE", "rule"), .init("CLAIM", "claim"), .init("REQUIRED", "patterns"), .init("FOUND", "values"),
                .init("MATCHES", "matches"),
            ])
        Terminal.error(
            "subject: \(Table.cell(result[\.subject])); scopes: \(Table.cell(result[\.scopes])); projects: \(Table.cell(result[\.projects]))"
        )
    }
}
