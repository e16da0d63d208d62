import ArgumentParser
import Bodies
import HTTP
import HTTPTypes
import JOSE
import Notation
import TrustStore

/// `credence client`.
struct ClientCommand: Noun {
    static let configuration = CommandConfiguration(
        commandName: "client",
        abstract: "Manage OAuth 2 clients, which use an ID and a secret to request and check tokens.",
        subcommands: [Create.self, List.self, Show.self, Edit.self, Rotate.self, Remove.self])

    static let path = "/1.0/clients"
    static func target(_ id: String) -> String { "\(path)/\(PercentEncoding.encode(id))" }

    /// The secret is shown only once. It is printed as shell assignments, because it usually goes into a configuration
    /// file next.
    static func show(_ response: JSON, _ connection: ConnectionOptions) throws(CommandFailure) {
        if let text = connection.format.text(of: response) { return Terminal.out(text) }
        let grant = try response.decoded(as: OAuthClientSecretFields.self)
        Terminal.error("save the secret now; it cannot be shown again")
        Terminal.out("client_id=\(grant.clientID)\nclient_secret=\(grant.clientSecret)")
    }

    /// Splits the values of a repeatable option at commas and spaces.
    static func names(_ scopes: [String]) -> [String] {
        scopes.flatMap { $0.split(whereSeparator: { $0 == "," || $0 == " " }).map(String.init) }
    }
}

/// The options that limit the audiences of a client.
struct ClientAudienceOptions: ParsableArguments {
    @Option(
        help:
            "Audience that this client's tokens may have: a service, a pattern as for roles, or @cluster for Credence's own API. The first one is the default. Can be repeated."
    )
    var audience: [String] = []
    @Option(
        help:
            "Audience of the tokens that this client receives, and may exchange for one of its own audiences. Can be repeated."
    )
    var exchangeFrom: [String] = []

    /// Has only the options that were passed. An empty value gives an empty list.
    var body: Body<ClientAudienceFields> {
        Body {
            if !audience.isEmpty { $0.audiences = audience.filter { !$0.isEmpty } }
            if !exchangeFrom.isEmpty { $0.exchangeFrom = exchangeFrom.filter { !$0.isEmpty } }
        }
    }
}

/// The options that adapt a client's tokens to the service that receives them.
struct ClientTokenFormatOptions: ParsableArguments {
    @Option(help: "Fixed claims of the tokens that this client gets for itself, as a JSON object.")
    var claims: String?
    @Option(help: "Value of the typ header of this client's tokens: at+jwt (default) or JWT.")
    var tokenType: String?

    /// Has only the options that were passed.
    func body() throws(CommandFailure) -> Body<ClientTokenFormatFields> {
        var body = Body<ClientTokenFormatFields>()
        if let claims {
            guard let object = try? JSON(parsing: claims).objectValue else {
                throw .usage(#"--claims must be a JSON object, such as '{"policy": "readonly"}', or '{}' for none"#)
            }
            body.claims = object
        }
        if let tokenType {
            let type = ClientTokenType.allCases.first { $0.rawValue.lowercased() == tokenType.lowercased() }
            guard let type else { throw .usage("--token-type must be at+jwt or JWT") }
            body.tokenType = type.rawValue
        }
        return body
    }
}

extension ClientCommand {
    struct Create: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Create an OAuth 2 client and print its ID and secret.",
            discussion: """
                The secret is shown only once.

                Example:
                  credence client create billing --scope orders:read --audience api.example
                """)
        @Argument(help: "Unique name of the client.") var name: String
        @Option(
            help:
                "Client ID and subject of its tokens, such as shop/checkout. Default: a random ID, or the name if you act through a role."
        )
        var id: String?
        @Option(
            name: [.customLong("scope"), .customLong("scopes")],
            help:
                "Scopes that this client's tokens may have: read (also allows introspection), write, sign, admin, or custom scopes. Separate with commas or repeat the option."
        )
        var scopes: [String] = []
        @OptionGroup var limits: ClientAudienceOptions
        @OptionGroup var tokenFormat: ClientTokenFormatOptions
        @OptionGroup var existing: IfNotExists
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            // The list is nil if the option was omitted, and empty after `--audience ''`.
            guard limits.body.audiences != [] else {
                throw .usage("--audience is empty; name the services that the client calls")
            }
            let exists = try await existing.skips("a client named \(name)", connection.format) {
                () async throws(CommandFailure) in
                try await ExistingResources(remote: connection.remote()).client(named: name)
            }
            if exists { return }
            let format: Body<ClientTokenFormatFields> = try tokenFormat.body()
            let body = Body<NewOAuthClientFields> {
                $0.name = name
                $0.clientID = id
                $0.scopes = ClientCommand.names(scopes)
                $0.limits = limits.body
                $0.format = format
            }
            try ClientCommand.show(await connection.remote().post(ClientCommand.path, body.object), connection)
            await UnknownRoleWarning.print(for: ClientCommand.names(scopes), try connection.remote())
        }
    }

    struct List: Verb {
        static let configuration = CommandConfiguration(abstract: "List OAuth 2 clients.")
        @Option(help: ListFilter.scopeHelp) var scope: String?
        @Option(help: ListFilter.unusedForHelp) var unusedFor: String?
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            connection.format.show(
                try await ListFilter(scope: scope, unusedFor: unusedFor).list(
                    ClientCommand.path, by: \OAuthClientFields.clientID, at: connection),
                columns: [
                    .init("ID", \.clientID), .init("NAME", \.name), .init("SCOPES", \.scopes),
                    .init("SECRET SINCE", \.secretSince, heading: "SECRET CREATED").shortened(to: .date).optional(),
                    .init("FORMER SECRET UNTIL", \.formerSecretUntil, heading: "OLD SECRET EXPIRES").shortened(
                        to: .date
                    ).optional(priority: 1),
                    .lastUse().optional(priority: 2), .init("AUDIENCES", \.audiences).optional(priority: 1),
                    .init("ROLE") { client in
                        client.role.map {
                            .string($0 + (client.blockedBy == nil ? "" : " (exceeded, so the client is stopped)"))
                        }
                    }.optional(priority: 3),
                ])
        }
    }

    struct Show: Verb {
        static let configuration = CommandConfiguration(abstract: "Show an OAuth 2 client.")
        @Argument(help: ClientArgument.help, completion: Completion.names("clients")) var id: String
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            let remote: Remote = try connection.remote()
            connection.format.show(try await remote.get(ClientArgument.target(id, remote)))
        }
    }

    struct Edit: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Change a client's name, scopes, audiences or claims.",
            discussion:
                "Each option replaces the current value. --claims '{}' removes the claims. Existing tokens with a scope, a claim or an audience that the client no longer has are rejected."
        )
        @Argument(help: ClientArgument.help, completion: Completion.names("clients")) var id: String
        @Option(help: "New name.") var name: String?
        @Option(
            name: [.customLong("scope"), .customLong("scopes")],
            help: "Replace the scopes that this client's tokens may have.")
        var scopes: [String] = []
        @OptionGroup var limits: ClientAudienceOptions
        @OptionGroup var tokenFormat: ClientTokenFormatOptions
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            var body = Body<OAuthClientChangeFields>()
            body.name = name
            body.limits = limits.body
            body.format = try tokenFormat.body()
            if !scopes.isEmpty { body.scopes = ClientCommand.names(scopes) }
            guard !body.object.isEmpty else {
                throw .usage(
                    "nothing to change; pass --name, --scope, --audience, --exchange-from, --claims or --token-type")
            }
            let remote: Remote = try connection.remote()
            try await remote.confirm(.patch, ClientArgument.target(id, remote), body.object)
            await UnknownRoleWarning.print(for: ClientCommand.names(scopes), remote)
        }
    }

    struct Rotate: Verb {
        static let configuration = CommandConfiguration(abstract: "Generate a new secret for a client and print it.")
        @Argument(help: ClientArgument.help, completion: Completion.names("clients")) var id: String
        @Option(
            help:
                "How long the current secret stays valid, in seconds or with a unit (30m, 12h, 7d). Default: all earlier secrets stop working immediately."
        ) var overlap: String?
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            var body = Body<ClientSecretRotationFields>()
            if let overlap { body.overlapSeconds = try Lifetime.overlapSeconds(overlap) }
            let remote: Remote = try connection.remote()
            let response: JSON = try await remote.post(ClientArgument.target(id, remote) + "/secret", body.object)
            try ClientCommand.show(response, connection)
            let grant: Body<OAuthClientSecretFields> = try response.decoded(as: OAuthClientSecretFields.self)
            // A chosen ID is also an owner's name, whose revocation removes the client.
            let advice: String =
                OAuthClientID.isValid(grant.clientID)
                ? "end its own tokens with `credence revoke --kind owner --unseen \(grant.clientID)`, or remove the client to end exchanged ones too"
                : "remove the client and create it again with the same ID, which ends all of them"
            Terminal.error("Tokens that the client has obtained stay valid. After a leak, \(advice).")
            try grant.rotation.report()
        }
    }

    struct Remove: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Delete a client and invalidate all tokens issued to it.", aliases: ["revoke"])
        @Argument(help: ClientArgument.help, completion: Completion.names("clients")) var id: String
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            let remote: Remote = try connection.remote()
            try await remote.confirm(.delete, ClientArgument.target(id, remote))
        }
    }
}
