import ArgumentParser
import Crypto
import HTTP
import Intake
import JOSE

struct IssuerCommand: Noun {
    static let configuration = CommandConfiguration(
        commandName: "issuer",
        abstract: "Others whose tokens are good here: CI jobs, pods, and people of an identity provider.",
        subcommands: [Add.self, List.self, Show.self, Edit.self, Remove.self, RuleCommand.self])

    static let path = "/1.0/issuers"
    static func target(_ name: String) -> String { "\(path)/\(PercentEncoding.encode(name))" }
}

/// What can be said of an issuer when it is added, and changed later.
struct IssuerSettings: ParsableArguments {
    @Option(
        name: [.customLong("audience"), .customLong("audiences")],
        help: "What its tokens name as their audience (aud). Repeat for several, of which one is enough.")
    var audiences: [String] = []
    @Option(help: "The client as which people sign in there with credence login; tokens for it are accepted.")
    var clientID: String?
    @Option(help: "The CA of the issuer's server, where the system's CAs do not know it.", completion: .file())
    var issuerCA: String?
    @Option(help: "Where its keys are, if it has no discovery document.") var keysURL: String?
    @Option(
        help: "A file with its public keys, for an issuer that no member can reach: a JSON Web Key Set, or PEM.",
        completion: .file()) var keys: String?
    @Option(help: "From one fetch of its keys to the next: seconds, or with a unit, 10s to 7d. Default: 5m.")
    var refresh: String?

    func write(to body: inout JSONObject) throws(CommandFailure) {
        if !audiences.isEmpty { body["audiences"] = .strings(audiences) }
        body["client_id"] = clientID.map(JSON.string)
        body["keys_url"] = keysURL.map(JSON.string)
        if let issuerCA {
            body["ca"] = .string(
                issuerCA.isEmpty ? "" : try FileArgument.certificates(issuerCA).certificates.map(\.pem).joined())
        }
        if let keys { body["keys"] = try Self.publicKeys(keys) }
        if let refresh { body["refresh_seconds"] = .integer(try Lifetime.seconds(refresh, option: "--refresh")) }
    }

    /// Read here, so that nothing leaves this machine but public keys.
    private static func publicKeys(_ path: String) throws(CommandFailure) -> JSON {
        let bytes = try FileArgument.read(path)
        do throws(PublicKeyFile.Flaw) {
            let file = try PublicKeyFile(bytes)
            for reason in file.leftOut { Terminal.error("left out: \(Table.printable(reason))") }
            return file.json
        } catch {
            throw .refused("\(path): \(Table.printable("\(error)"))")
        }
    }
}

extension IssuerCommand {
    struct Add: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Accept the tokens of another issuer, with what rules permit them: credence issuer rule add.",
            discussion: """
                credence issuer add github --issuer https://token.actions.githubusercontent.com --audience credence.example
                credence issuer rule add github --match repository=org/app --match 'ref=refs/heads/*' --scope deploy
                """)
        @Argument(help: "A name; subjects of its tokens begin with it.") var name: String
        @Option(help: "The issuer's address, as its tokens have it in iss.") var issuer: String
        @OptionGroup var settings: IssuerSettings
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            var body: JSONObject = ["name": .string(name), "issuer": .string(issuer)]
            try settings.write(to: &body)
            guard body["audiences"] != nil || settings.clientID != nil else {
                throw .usage(
                    "give --audience: what the issuer's tokens are made for; or --client-id, for people who sign in")
            }
            let added = try await connection.remote().postLong(IssuerCommand.path, body)
            if let text = connection.format.text(of: added) { return Terminal.out(text) }
            Terminal.error(
                "its tokens permit nothing yet: credence issuer rule add \(Table.cell(added["name"])) --match CLAIM=VALUE --scope SCOPE"
            )
        }
    }

    struct List: Verb {
        static let configuration = CommandConfiguration(
            abstract: "All issuers, and what hinders the leader from fetching their keys.")
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            connection.format.show(
                try await connection.remote().get(IssuerCommand.path),
                columns: [
                    .init("NAME", "name"), .init("ISSUER", "issuer"), .init("AUDIENCES", "audiences"),
                    .init("CLIENT ID", "client_id"),
                    .init("KEYS") { .integer(Int64($0["keys"]?.arrayValue?.count ?? 0)) },
                    .init("RULES") { .integer(Int64($0["rules"]?.arrayValue?.count ?? 0)) },
                    .init("FAULT", "fault"),
                ])
        }
    }

    struct Show: Verb {
        static let configuration = CommandConfiguration(abstract: "One issuer, with its rules.")
        @Argument(help: "Its name.", completion: Completion.names("issuers")) var name: String
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            connection.format.show(try await connection.remote().get(IssuerCommand.target(name)))
        }
    }

    struct Edit: Verb {
        static let configuration = CommandConfiguration(
            commandName: "set", abstract: "Change the given settings of an issuer.", aliases: ["edit"])
        @Argument(help: "Its name.", completion: Completion.names("issuers")) var name: String
        @OptionGroup var settings: IssuerSettings
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            var body = JSONObject()
            try settings.write(to: &body)
            guard !body.isEmpty else {
                throw .usage(
                    "nothing to change: give --audience, --client-id, --issuer-ca, --keys-url, --keys or --refresh")
            }
            _ = try await connection.remote().patch(IssuerCommand.target(name), body)
        }
    }

    struct Remove: Verb {
        static let configuration = CommandConfiguration(
            abstract: "End the trust in an issuer: its tokens are refused, and what was made from them.")
        @Argument(help: "Its name.", completion: Completion.names("issuers")) var name: String
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            _ = try await connection.remote().delete(IssuerCommand.target(name))
        }
    }

    struct RuleCommand: Noun {
        static let configuration = CommandConfiguration(
            commandName: "rule", abstract: "What tokens of an issuer permit, by their claims.",
            subcommands: [Add.self, Remove.self])

        struct Add: Verb {
            static let configuration = CommandConfiguration(
                abstract: "Give scopes to tokens whose claims are as told. Prints the rule's name.",
                discussion: """
                    A value may have * for any characters but /, and ** for any. Of several --match, each claim must be met; of one claim named
                    several times, one value is enough. A claim inside another is written outer/inner: kubernetes.io/serviceaccount/name=deployer
                    """)
            @Argument(help: "The issuer's name.", completion: Completion.names("issuers")) var issuer: String
            @Option(name: [.customLong("match")], help: "CLAIM=VALUE. Repeat for several.") var matches: [String]
            @Option(
                name: [.customLong("scope"), .customLong("scopes")],
                help: "What such tokens permit; separated by commas, or repeated.") var scopes: [String]
            @Option(
                name: [.customLong("project"), .customLong("projects")],
                help: "Restricts them to this project. Repeat for several.") var projects: [String] = []
            @Option(help: "By which to remove the rule. Default: a number.") var name: String?
            @OptionGroup var connection: ConnectionOptions

            func perform() async throws(CommandFailure) {
                var body: JSONObject = [
                    "match": .object(try Self.claims(matches)), "scopes": ClientCommand.names(scopes),
                ]
                body["name"] = name.map(JSON.string)
                if !projects.isEmpty { body["projects"] = ClientCommand.names(projects) }
                guard body["projects"] != .array([]) else {
                    throw .usage("--project is empty; name one, or leave it out for a rule that holds everywhere")
                }
                let rule = try await connection.remote().post(IssuerCommand.target(issuer) + "/rules", body)
                Terminal.out(connection.format.text(of: rule) ?? Table.cell(rule["name"]))
            }

            static func claims(_ matches: [String]) throws(CommandFailure) -> JSONObject {
                var claims = JSONObject()
                for match in matches {
                    guard let sign = match.firstIndex(of: "="), sign != match.startIndex else {
                        throw .usage("--match \(match): CLAIM=VALUE is wanted, as repository=org/app")
                    }
                    let claim = String(match[..<sign])
                    claims[claim] = .array(
                        (claims[claim]?.arrayValue ?? []) + [.string(String(match[match.index(after: sign)...]))])
                }
                return claims
            }
        }

        struct Remove: Verb {
            static let configuration = CommandConfiguration(abstract: "Remove a rule.")
            @Argument(help: "The issuer's name.", completion: Completion.names("issuers")) var issuer: String
            @Argument(help: "The rule's name, as credence issuer show tells it.") var rule: String
            @OptionGroup var connection: ConnectionOptions

            func perform() async throws(CommandFailure) {
                _ = try await connection.remote().delete(
                    IssuerCommand.target(issuer) + "/rules/\(PercentEncoding.encode(rule))")
            }
        }
    }
}
