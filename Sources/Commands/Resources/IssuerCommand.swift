import ArgumentParser
import Bodies
import HTTP
import HTTPTypes
import JOSE
import Notation

/// `credence issuer`.
struct IssuerCommand: Noun {
    static let configuration = CommandConfiguration(
        commandName: "issuer",
        abstract: "Manage trusted external token issuers, such as CI systems, Kubernetes and OIDC providers.",
        subcommands: [Add.self, List.self, Show.self, Edit.self, Remove.self, RuleCommand.self])

    static let path = "/1.0/issuers"
    static func target(_ name: String) -> String { "\(path)/\(PercentEncoding.encode(name))" }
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
                  credence issuer rule add github --match repository_id=456 \\
                    --scope orders:read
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
            // The member fetches the issuer's keys before it responds, so the request has a long timeout.
            let added = try await connection.remote().postLong(IssuerCommand.path, body.object)
            if let text = connection.format.text(of: added) { return Terminal.out(text) }
            Terminal.error(
                "the issuer's tokens have no scopes until you add a rule: `credence issuer rule add \(ShellWord.quoted(Table.printable(name.lowercased()))) --match CLAIM=VALUE --scope SCOPE`"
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
                    // Scripts read FAULT in CSV, and a table shows ERROR.
                    .init("FAULT", \.fault, heading: "ERROR"),
                ])
        }
    }

    struct Show: Verb {
        static let configuration = CommandConfiguration(abstract: "Show an issuer and its rules.")
        @Argument(help: "Name of the issuer.", completion: Completion.names("issuers")) var name: String
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            let issuer: JSON = try await connection.remote().get(IssuerCommand.target(name))
            guard connection.format == .table, var fields: JSONObject = issuer.objectValue,
                let rules: JSON = fields["rules"], rules != []
            else { return connection.format.show(issuer) }
            fields["rules"] = nil
            Terminal.out(Table.lines(of: .object(fields)) + "\n")
            connection.format.show(
                rules,
                columns: [
                    .init("RULE", "name"), .init("MATCH") { $0["match"].map { .string(ConfigurationText.inline($0)) } },
                    .init("SCOPES", "scopes"), .init("AUDIENCES", "audiences"), .init("PROJECTS", "projects"),
                ])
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
            try await connection.remote().confirm(.patch, IssuerCommand.target(name), body.object)
        }
    }

    struct Remove: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Stop trusting an issuer. Its tokens, and tokens obtained with them, are rejected.")
        @Argument(help: "Name of the issuer.", completion: Completion.names("issuers")) var name: String
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            try await connection.remote().confirm(.delete, IssuerCommand.target(name))
            Terminal.error("Removed the issuer \(Table.printable(name)).")
        }
    }
}
