import ArgumentParser
import HTTP
import Intake
import JOSE

struct TokenCommand: Noun {
    static let configuration = CommandConfiguration(
        commandName: "token", abstract: "Make, check and revoke tokens.",
        subcommands: [Create.self, Verify.self, Explain.self, List.self, Show.self, Revoke.self])
}

extension TokenCommand {
    struct Create: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Make a token. Prints it on standard output, and nothing else there.")

        @Option(help: "Whom the token speaks for.") var subject: String
        @Option(
            name: [.customLong("scope"), .customLong("scopes")],
            help: "read, write, sign, admin, or your own; separated by commas, or repeated.")
        var scopes: [String] = []
        @Option(help: "Whom the token is meant for; may be repeated.") var audience: [String] = []
        @Option(help: "Lifetime: seconds, or with a unit (30m, 12h, 7d).") var expiresIn: String?
        @Option(help: "From when on it is valid: a time, a day, or how long from now.") var notBefore: String?
        @Option(help: "ES256, ES384, ES512, EdDSA, RS256 to RS512, PS256 to PS512, or HS256 to HS512.") var algorithm: String?
        @Option(help: "The header's typ: JWT (the default), or at+jwt for applications that want that.") var type: String?
        @Option(help: "Further claims, a JSON object.") var claims: String?
        @Option(help: "Lists the token under this name.") var name: String?
        @Option(help: "SHA-256 of the client certificate that alone may present it.") var certificateFingerprint: String?
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            let now = try await Moment.now(for: notBefore, at: connection)
            let token = try await connection.remote().post("/1.0/tokens", try body(now: now))
            if let warning = ScopeMistake.warning(of: scopes) { Terminal.error(warning) }
            if let text = connection.format.text(of: token) { return Terminal.out(text) }
            Terminal.error(
                "id \(Table.cell(token["id"])), key \(Table.cell(token["key_id"])), expires \(Table.cell(token["expires_at"]))")
            Terminal.out(token["token"]?.stringValue ?? "")
        }

        func body(now: Int64) throws(CommandFailure) -> JSONObject {
            var body: JSONObject = [
                "subject": .string(subject),
                "scopes": .strings(scopes.flatMap { $0.split(whereSeparator: { $0 == "," || $0 == " " }).map(String.init) }),
            ]
            if !audience.isEmpty { body["audience"] = .strings(audience) }
            if let expiresIn { body["expires_in"] = .integer(try Lifetime.seconds(expiresIn, option: "--expires-in")) }
            if let notBefore { body["not_before"] = .integer(try Moment.start(of: notBefore, option: "--not-before", .future, now: now)) }
            body["algorithm"] = algorithm.map(JSON.string)
            body["type"] = type.map(JSON.string)
            body["name"] = name.map(JSON.string)
            body["certificate_fingerprint"] = certificateFingerprint.map { .string(FingerprintText.whole($0) ?? $0) }
            if let claims {
                guard let object = try? JSON(parsing: claims) else { throw .usage("--claims must be a JSON object") }
                body["claims"] = object
            }
            return body
        }
    }

    struct Verify: Verb {
        static let configuration = CommandConfiguration(abstract: "Check a token. Exits with 4 when it is not valid.")

        @Argument(help: "The token, or - to read it from standard input.") var token: String
        @Option(help: "Scopes it must permit.") var scope: [String] = []
        @Option(help: "Whom it must be meant for.") var audience: String?
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            var body: JSONObject = ["token": .string(try TokenArgument.read(token))]
            if !scope.isEmpty { body["scope"] = .string(scope.joined(separator: " ")) }
            body["audience"] = audience.map(JSON.string)
            let verdict = try await connection.remote().post("/1.0/tokens/verify", body)
            connection.format.show(verdict)
            if verdict["valid"]?.boolValue != true {
                throw .tokenInvalid(
                    "the token is refused: \(Table.cell(verdict["reason"])); `credence token explain` shows each check")
            }
        }
    }

    struct Explain: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Each check of a token in order, and the likely mistake. Exits with 4 when it is refused.")

        @Argument(help: "The token, or - to read it from standard input.") var token: String
        @Option(help: "Scopes it must permit.") var scope: [String] = []
        @Option(help: "Whom it must be meant for.") var audience: String?
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            var body: JSONObject = ["token": .string(try TokenArgument.readAsGiven(token))]
            if !scope.isEmpty { body["scope"] = .string(scope.joined(separator: " ")) }
            body["audience"] = audience.map(JSON.string)
            let explanation = try await connection.remote().post("/1.0/tokens/explain", body)
            ExplanationText.show(explanation, connection.format)
            if explanation["valid"]?.boolValue != true {
                throw .tokenInvalid("the token is refused: \(Table.cell(explanation["reason"]))")
            }
        }
    }

    struct List: Verb {
        static let configuration = CommandConfiguration(abstract: "The tokens on record: those with a name, and all with the scope admin.")
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            connection.format.show(
                try await connection.remote().list("/1.0/tokens"),
                columns: [
                    .init("NAME", "name"), .init("ID", "id"), .init("SUBJECT", "subject"), .init("SCOPES", "scopes"),
                    .init("EXPIRES", "expires_at"), .init("REVOKED", "revoked"), Table.maker,
                ])
        }
    }

    struct Show: Verb {
        static let configuration = CommandConfiguration(abstract: "One token that is on record.")
        @Argument(help: "Its id, or its name.", completion: Completion.names("tokens")) var id: String
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            guard let token = try await TokenRevocation.known(id, connection.remote()) else {
                throw .refused("no token of this name or id is on record; see `credence token list`")
            }
            connection.format.show(token)
        }
    }

    struct Revoke: Verb {
        static let configuration = CommandConfiguration(abstract: "Revoke a token; the same as `credence revoke token`.")
        @OptionGroup var revocation: TokenRevocation

        func perform() async throws(CommandFailure) {
            try await revocation.perform()
        }
    }
}
