import ArgumentParser
import HTTP
import JOSE

struct ClientCommand: Noun {
    static let configuration = CommandConfiguration(
        commandName: "client", abstract: "Programs that get and check tokens by an id and a secret (OAuth 2).",
        subcommands: [Create.self, List.self, Show.self, Edit.self, Rotate.self, Remove.self])

    static let path = "/1.0/clients"
    static func target(_ id: String) -> String { "\(path)/\(PercentEncoding.encode(id))" }

    /// The secret is shown this once. As lines that a shell can take in, since it goes into a configuration next.
    static func show(_ grant: JSON, _ connection: ConnectionOptions) {
        if let text = connection.format.text(of: grant) { return Terminal.out(text) }
        Terminal.error("the secret is kept nowhere else: give it to the program now")
        Terminal.out(
            "client_id=\(grant["client_id"]?.stringValue ?? "")\nclient_secret=\(grant["client_secret"]?.stringValue ?? "")"
        )
    }

    static func names(_ scopes: [String]) -> JSON {
        .strings(scopes.flatMap { $0.split(whereSeparator: { $0 == "," || $0 == " " }).map(String.init) })
    }
}

extension ClientCommand {
    struct Create: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Make a client. Prints its id and its secret, which nobody can see again.")
        @Argument(help: "A name, for people.") var name: String
        @Option(
            name: [.customLong("scope"), .customLong("scopes")],
            help:
                "All that its tokens may permit: read (also to introspect), write, sign, admin, or your own; separated by commas, or repeated."
        )
        var scopes: [String] = []
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            ClientCommand.show(
                try await connection.remote().post(
                    ClientCommand.path, ["name": .string(name), "scopes": ClientCommand.names(scopes)]), connection)
        }
    }

    struct List: Verb {
        static let configuration = CommandConfiguration(abstract: "All clients.")
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            connection.format.show(
                try await connection.remote().list(ClientCommand.path, id: "client_id"),
                columns: [
                    .init("ID", "client_id"), .init("NAME", "name"), .init("SCOPES", "scopes"),
                    .init("SECRET SINCE", "secret_since"),
                    .init("FORMER SECRET UNTIL", "former_secret_until"),
                ])
        }
    }

    struct Show: Verb {
        static let configuration = CommandConfiguration(abstract: "One client.")
        @Argument(help: "Its id.") var id: String
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            connection.format.show(try await connection.remote().get(ClientCommand.target(id)))
        }
    }

    struct Edit: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Change a client. Tokens that permit more than it now may are rejected.")
        @Argument(help: "Its id.") var id: String
        @Option(help: "A new name.") var name: String?
        @Option(
            name: [.customLong("scope"), .customLong("scopes")],
            help: "All that its tokens may permit, in place of what they might.")
        var scopes: [String] = []
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            var body = JSONObject()
            body["name"] = name.map(JSON.string)
            if !scopes.isEmpty { body["scopes"] = ClientCommand.names(scopes) }
            guard !body.members.isEmpty else { throw .usage("nothing to change: give --name or --scope") }
            _ = try await connection.remote().patch(ClientCommand.target(id), body)
        }
    }

    struct Rotate: Verb {
        static let configuration = CommandConfiguration(abstract: "Give a client a new secret, and print it.")
        @Argument(help: "Its id.") var id: String
        @Option(
            help: "How long the former secret still works: seconds, or with a unit (30m, 12h, 7d). Default: not at all."
        ) var overlap: String?
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            var body = JSONObject()
            if let overlap { body["overlap_seconds"] = .integer(try Lifetime.seconds(overlap, option: "--overlap")) }
            ClientCommand.show(
                try await connection.remote().post(ClientCommand.target(id) + "/secret", body), connection)
        }
    }

    struct Remove: Verb {
        static let configuration = CommandConfiguration(
            abstract: "End a client, and every token that it got.", aliases: ["revoke"])
        @Argument(help: "Its id.") var id: String
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            _ = try await connection.remote().delete(ClientCommand.target(id))
        }
    }
}
