import ArgumentParser
import Bodies
import Crypto
import HTTP
import Intake
import JOSE
import Notation

struct IssuerCommand: Noun {
    static let configuration = CommandConfiguration(
        commandName: "issuer",
        abstract: "Manage trusted external token issuers, such as CI systems, Kubernetes and OIDC providers.",
        subcommands: [Add.self, List.self, Show.self, Edit.self, Remove.self, RuleCommand.self])

    static let path = "/1.0/issuers"
    static func target(_ name: String) -> String { "\(path)/\(PercentEncoding.encode(name))" }
}

/// The options shared by `issuer add` and `issuer edit`.
struct IssuerSettings: ParsableArguments {
    @Option(
        name: [.customLong("audience"), .customLong("audiences")],
        help: "Audience (aud) that the issuer's tokens must have. Repeat the option to accept any of several audiences."
    )
    var audiences: [String] = []
    @Option(
        help:
            "OAuth client ID that `credence login` uses at this issuer. Tokens with this ID as their audience are accepted."
    )
    var clientID: String?
    @Option(
        name: [.customLong("login-scope"), .customLong("login-scopes")],
        help:
            "Scopes that a sign-in requests from the issuer, in addition to openid. Separate with commas or repeat the option. Default: profile, email and offline_access, if the issuer supports them."
    )
    var loginScopes: [String] = []
    @Option(help: "URL of the OIDC discovery document. Default: ISSUER/.well-known/openid-configuration.")
    var discoveryURL: String?
    @Option(
        help: "CA certificate file for the issuer's HTTPS server, if the system CAs do not trust it.",
        completion: .file())
    var issuerCA: String?
    @Option(help: "Claim to check against --audience if a token has no aud, such as client_id.")
    var audienceClaim: String?
    @Option(help: "Claim to use as the subject if a token has no sub.") var subjectClaim: String?
    @Option(help: "URL of the issuer's JWKS, if it has no OIDC discovery document.") var keysURL: String?
    @Option(
        help: "File with the issuer's public keys (JWKS or PEM), for an issuer that members cannot reach.",
        completion: .file()) var keys: String?
    @Option(help: "Interval between fetches of the issuer's keys, in seconds or with a unit (10s to 7d). Default: 5m.")
    var refresh: String?

    func body() throws(CommandFailure) -> Body<IssuerSettingsFields> {
        var body = Body<IssuerSettingsFields>()
        body.clientID = clientID
        if !loginScopes.isEmpty { body.loginScopes = ClientCommand.names(loginScopes) }
        body.discoveryURL = discoveryURL
        body.audienceClaim = audienceClaim
        body.subjectClaim = subjectClaim
        body.keysURL = keysURL
        if let issuerCA {
            body.ca = issuerCA.isEmpty ? "" : try FileArgument.certificates(issuerCA).certificates.map(\.pem).joined()
        }
        if let keys { body.keys = try Self.publicKeys(keys) }
        if let refresh { body.refreshSeconds = try Lifetime.seconds(refresh, option: "--refresh") }
        return body
    }

    /// The file is parsed locally so that only public keys leave this machine.
    private static func publicKeys(_ path: String) throws(CommandFailure) -> JSON {
        let bytes = try FileArgument.read(path)
        do throws(PublicKeyFile.Flaw) {
            let file = try PublicKeyFile(bytes)
            for reason in file.leftOut { Terminal.error("skipped \(Table.printable(reason))") }
            let skipped: [JSON] = (file.leftOut + file.forOtherUses).map {
                ["reason": .string($0), "other_use": .bool(file.forOtherUses.contains($0))]
            }
            return skipped.isEmpty ? file.json : ["keys": file.json["keys"] ?? .null, "skipped_keys": .array(skipped)]
        } catch {
            throw .refused("\(path): \(Table.printable("\(error)"))")
        }
    }
}

extension IssuerCommand {
    struct Add: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Trust the tokens of an external issuer.",
            discussion: """
                The tokens have no scopes until you add a rule with `credence issuer rule add`.

                Example:
                  credence issuer add github --audience credence.example \\
                    --issuer https://token.actions.githubusercontent.com
                  credence issuer rule add github --match repository=org/app --scope deploy
                """)
        @Argument(help: "Name for the issuer. The subjects of its tokens become NAME:SUBJECT.") var name: String
        @Option(help: "Issuer URL, exactly as it appears in the iss claim of its tokens.") var issuer: String
        @OptionGroup var settings: IssuerSettings
        @OptionGroup var existing: IfNotExists
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            var body = Body<NewIssuerFields> {
                $0.name = name
                $0.issuer = issuer
            }
            if !settings.audiences.isEmpty { body.audiences = settings.audiences }
            body.settings = try settings.body()
            guard body.audiences != nil || settings.clientID != nil else {
                throw .usage(
                    "pass --audience (the aud claim of the issuer's tokens), or --client-id if users sign in with this issuer"
                )
            }
            let exists = try await existing.skips("the issuer \(name)", connection.format) {
                () async throws(CommandFailure) in
                try await ExistingResources(remote: connection.remote()).issuer(named: name)
            }
            if exists { return }
            let added = try await connection.remote().postLong(IssuerCommand.path, body.object)
            if let text = connection.format.text(of: added) { return Terminal.out(text) }
            Terminal.error(
                "the issuer's tokens have no scopes until you add a rule: credence issuer rule add \(ShellWord.quoted(Table.printable(name.lowercased()))) --match CLAIM=VALUE --scope SCOPE"
            )
        }
    }

    struct List: Verb {
        static let configuration = CommandConfiguration(
            abstract: "List trusted issuers and any errors in fetching their keys.")
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            connection.format.show(
                try await connection.remote().getAll(IssuerCommand.path, of: IssuerFields.self),
                columns: [
                    .init("NAME", \.name), .init("ISSUER", \.issuer),
                    .init("AUDIENCES", \.audiences).optional(priority: 1),
                    .init("CLIENT ID", \.clientID).optional(),
                    .init("KEYS") { .integer(Int64($0.keys.count)) },
                    .init("RULES") { .integer(Int64($0.rules.count)) },
                    .init("FAULT", \.fault, heading: "ERROR"),
                ])
        }
    }

    struct Show: Verb {
        static let configuration = CommandConfiguration(abstract: "Show an issuer and its rules.")
        @Argument(help: "Name of the issuer.", completion: Completion.names("issuers")) var name: String
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            connection.format.show(try await connection.remote().get(IssuerCommand.target(name)))
        }
    }

    struct Edit: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Change the settings of an issuer. Only the options that you pass are changed.", aliases: ["set"]
        )
        @Argument(help: "Name of the issuer.", completion: Completion.names("issuers")) var name: String
        @OptionGroup var settings: IssuerSettings
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            var body = Body<IssuerChangeFields>()
            if !settings.audiences.isEmpty { body.audiences = settings.audiences }
            body.settings = try settings.body()
            guard !body.object.isEmpty else {
                throw .usage(
                    "nothing to change; pass --audience, --audience-claim, --subject-claim, --client-id, --login-scope, --discovery-url, --issuer-ca, --keys-url, --keys or --refresh"
                )
            }
            _ = try await connection.remote().patch(IssuerCommand.target(name), body.object)
        }
    }

    struct Remove: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Stop trusting an issuer. Its tokens, and tokens obtained with them, are rejected.")
        @Argument(help: "Name of the issuer.", completion: Completion.names("issuers")) var name: String
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            _ = try await connection.remote().delete(IssuerCommand.target(name))
        }
    }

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
                      credence issuer rule add github --scope deploy \\
                        --match repository=org/app --match 'ref=refs/heads/*'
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
                        "--project is empty; name a project, or omit the option for a rule that applies to all projects"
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
                if rule[\.version] == 1 {
                    Terminal.error(
                        "the cluster is below feature level 3, so this rule does not match claim names that contain a slash, or single words of scope and scp; if it must, add it again after the upgrade"
                    )
                }
                Terminal.out(connection.format.text(of: rule.json) ?? Table.printable(rule.name))
            }

            static func claims(_ matches: [String]) throws(CommandFailure) -> JSONObject {
                var claims = JSONObject()
                for match in matches {
                    guard let sign = match.firstIndex(of: "="), sign != match.startIndex else {
                        throw .usage("--match \(match): expected CLAIM=VALUE, for example repository=org/app")
                    }
                    let claim = String(match[..<sign])
                    claims[claim] = .array(
                        (claims[claim]?.arrayValue ?? []) + [.string(String(match[match.index(after: sign)...]))])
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
                _ = try await connection.remote().delete(
                    IssuerCommand.target(issuer) + "/rules/\(PercentEncoding.encode(rule))"
                        + (force ? "?force=true" : ""))
            }
        }
    }
}
