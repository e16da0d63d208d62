import ArgumentParser
import Bodies
import HTTP
import Intake
import JOSE
import Notation
import TrustStore

extension TokenCommand {
    struct Rotate: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Give an API key a new secret and print it.",
            discussion: """
                The key keeps its ID, scopes and expiry. Only the new secret is printed to standard output.

                Example:
                  credence token rotate orders-42 --overlap 7d
                """)

        @Argument(help: ArgumentHelp(StoredTokenArgument.help), completion: Completion.names("tokens")) var id: String
        @Option(
            help:
                "How long the current secret stays valid, in seconds or with a unit (30m, 12h, 7d). Default: all earlier secrets stop working immediately."
        ) var overlap: String?
        @Option(help: "Prefix of the new secret. Default: the current prefix.") var prefix: String?
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            var body = Body<APIKeyRotationFields>()
            if let overlap { body.overlapSeconds = try Lifetime.overlapSeconds(overlap) }
            body.prefix = prefix
            let remote: Remote = try connection.remote()
            let rotated: Body<IssuedTokenFields> = try await remote.postLong(
                TokenCommand.target(id, remote) + "/rotate", body.object
            ).decoded(as: IssuedTokenFields.self)
            Terminal.out(connection.format.text(of: rotated.json) ?? rotated.token)
            Terminal.error("id \(Table.printable(rotated.id)), expires \(TokenCommand.expiry(rotated.expiresAt))")
            try rotated.rotation.report()
        }
    }

    struct Edit: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Change, disable or enable an API key. Its secret stays the same.",
            discussion: """
                Each option replaces the current value. The command returns when every member enforces the change.

                Example:
                  credence token edit orders-42 --scope orders:read,orders:write
                """)

        @Argument(help: ArgumentHelp(StoredTokenArgument.help), completion: Completion.names("tokens")) var id: String
        @Option(help: "New name.") var name: String?
        @Option(
            name: [.customLong("scope"), .customLong("scopes")],
            help: "New scopes. Separate with commas or repeat the option.") var scopes: [String] = []
        @Option(help: "New audience. Can be repeated.") var audience: [String] = []
        @Option(help: "New metadata, as a JSON object.") var metadata: String?
        @Option(
            name: [.long, .customLong("expires-in")],
            help: "New expiry: a timestamp, a date, a duration from now, or never.") var expiresAt: String?
        @Flag(help: "Reject the key until it is enabled again.") var disable: Bool = false
        @Flag(help: "Accept a disabled key again.") var enable: Bool = false
        @Flag(help: "End every secret that a rotation replaced, and keep the current one.") var endOverlap: Bool = false
        @Option(help: "Give the key to this role, or to none with ''. Requires the admin scope.") var role: String?
        @Option(help: "Reason to store with the change.") var reason: String?
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            guard !disable || !enable else { throw .usage("pass either --disable or --enable") }
            var body = Body<APIKeyChangeFields> {
                $0.name = name
                $0.role = role
                $0.disabled = (disable || enable) ? disable : nil
            }
            if !scopes.isEmpty { body.scopes = ClientCommand.names(scopes) }
            if endOverlap { body.endOverlap = true }
            if !audience.isEmpty { body.audience = audience }
            if let metadata {
                guard let object = try? JSON(parsing: metadata).objectValue else {
                    throw .usage("--metadata must be a JSON object")
                }
                body.metadata = object
            }
            if let expiresAt { try await setExpiry(expiresAt, in: &body) }
            guard !body.object.isEmpty else { throw .usage("nothing to change; see `credence token edit --help`") }
            body.reason = reason
            let remote: Remote = try connection.remote()
            let result: Body<EditedAPIKeyFields> = try await remote.patch(TokenCommand.target(id, remote), body.object)
                .decoded(as: EditedAPIKeyFields.self)
            if let text: String = connection.format.text(of: result.json) { Terminal.out(text) }
            try result.effect.requireEverywhere("change")
            let key: Body<TokenFields> = result.token
            let status: String = StatusText.of(key.status ?? "", blockedBy: key.blockedBy)
            Terminal.error(
                "The key \(Table.printable(key.id)) is \(Table.printable(status)) on every member. Scopes: \(Table.cell(key[\.scopes])). Expires: \(TokenCommand.expiry(key.expiresAt))."
            )
        }

        private func setExpiry(_ text: String, in body: inout Body<APIKeyChangeFields>) async throws(CommandFailure) {
            if text == "never" {
                body.expiresAt = StoredAPIKey.neverExpiresAt
            } else if let seconds = try? Lifetime.seconds(text, option: ""), seconds <= StateLimits.secondsMax {
                body.expiresIn = seconds
            } else {
                let now = try await Moment.now(for: text, at: connection)
                body.expiresAt = try Moment.end(of: text, option: "--expires-at", .future, now: now)
            }
        }
    }

    static func expiry(_ time: Int64) -> String { time == StoredAPIKey.neverExpiresAt ? "never" : RFC3339.text(time) }

    private static func target(_ argument: String, _ remote: Remote) async throws(CommandFailure) -> String {
        let key: Body<TokenFields> = try await StoredTokenArgument.require(argument, remote)
        return "/1.0/tokens/\(PercentEncoding.encode(key.id))"
    }
}
