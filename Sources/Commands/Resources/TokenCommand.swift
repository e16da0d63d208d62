import ArgumentParser
import Bodies
import HTTP
import Intake
import JOSE
import Tokens
import TrustStore
import Notation

struct TokenCommand: Noun {
    static let configuration = CommandConfiguration(
        commandName: "token", abstract: "Create, verify and list tokens and API keys.",
        discussion: "To revoke one, run `credence revoke` with the token, or with its name or ID.",
        subcommands: [Create.self, TokenSignCommand.self, Verify.self, Explain.self, List.self, Show.self, Edit.self, Rotate.self, APIKeyImportCommand.self, APIKeyExportCommand.self, TokenRenewCommand.self])

    static let verifyPath: String = "/1.0/tokens/verify"

    private static var projectHelp: ArgumentHelp { "Project that the token must have, unless it comes from an unrestricted certificate." }

    /// A repeated option would otherwise check only its last value.
    private static func single(_ projects: [String]) throws(CommandFailure) -> String? {
        guard projects.count <= 1 else { throw .usage("only one --project can be required") }
        return projects.first
    }
}

extension TokenCommand {
    struct Create: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Create a token: a signed JWT, or an API key.",
            discussion: """
                Only the token is printed to standard output.

                Examples:
                  credence token create --subject customer/42 --scope orders:read \\
                    --audience api.example --expires-in 12h
                  credence token create --api-key --prefix acme --name orders-42 \\
                    --subject customer/42 --scope orders:read --audience api.example
                """)

        @Option(help: "Subject (sub) of the token: the user or service that it identifies.") var subject: String
        @Option(
            name: [.customLong("scope"), .customLong("scopes")],
            help: "Scopes to grant, such as orders:read. Separate with commas or repeat the option. Only a JWT can have the built-in scopes read, write, sign and admin.")
        var scopes: [String] = []
        @Option(help: "Audience (aud) of the token: the service that should accept it, or @cluster for Credence's own API. Required with the scopes read, write and sign. Can be repeated.") var audience: [String] = []
        @Option(name: [.long, .customLong("ttl")], help: "Token lifetime, in seconds or with a unit (30m, 12h, 7d).") var expiresIn: String?
        @Option(help: "When the API key expires, instead of --expires-in: a timestamp, a date (includes the whole day), or never.") var expiresAt: String?
        @Option(help: "When the token becomes valid (nbf): a timestamp, a date, or a duration from now.") var notBefore: String?
        @Option(help: "Signing algorithm: ES256, ES384, ES512, EdDSA, RS256 to RS512, PS256 to PS512, or HS256 to HS512.") var algorithm: String?
        @Option(help: "Value of the typ header: JWT (default), or at+jwt for applications that require it.") var type: String?
        @Option(help: "Additional claims, as a JSON object.") var claims: String?
        @Option(help: "Store the token's metadata under this name, so that you can list it and revoke it by name.") var name: String?
        @Option(help: "Bind the token to the client certificate with this SHA-256 fingerprint. It is then valid only together with that certificate.") var certificateFingerprint: String?
        @Flag(help: "Create an API key instead of a JWT. It needs an audience, and does not expire by default.") var apiKey: Bool = false
        @Option(help: "Prefix of the API key. Default: crd.") var prefix: String?
        @Option(help: "Metadata of the API key, as a JSON object. Services receive it as the claim metadata.") var metadata: String?
        @OptionGroup var existing: IfNotExists
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            let now = try await Moment.now(for: notBefore ?? expiresAt, at: connection)
            let (remote, body) = (try connection.remote(), try body(now: now))
            let exists = try await existing.skips("a valid token named \(name ?? "")", connection.format) { () async throws(CommandFailure) in
                guard let name else { throw .usage("--if-not-exists needs --name, which identifies the token") }
                return try await ExistingResources(remote: remote).token(named: name, subject: subject)
            }
            if exists { return }
            let token = try await remote.post("/1.0/tokens", body.object).decoded(as: IssuedTokenFields.self)
            token.rotation.effect.warnUnlessEverywhere("new key")
            let granted = body.scopes
            if !apiKey, let warning = ScopeMistake.warning(of: scopes) { Terminal.error(warning) }
            await UnknownRoleWarning.print(for: granted, remote)
            if let text = connection.format.text(of: token.json.withoutEffect) { return Terminal.out(text) }
            let signer: String = apiKey ? "" : ", key \(Table.printable(token.keyID))"
            let end: String = apiKey && token.expiresAt == StoredAPIKey.neverExpiresAt ? "never" : Table.cell(token[\.expiresAt])
            Terminal.error("id \(Table.printable(token.id))\(signer), expires \(end)")
            if Terminal.isErrorTerminal, name == nil, !apiKey, !granted.contains("admin") {
                Terminal.error("This token is not stored, so `credence token list` does not show it. Pass --name to store a token.")
            }
            Terminal.out(token.token)
        }

        func body(now: Int64) throws(CommandFailure) -> Body<NewTokenFields> {
            var body = Body<NewTokenFields> { ($0.subject, $0.scopes) = (subject, ClientCommand.names(scopes)) }
            if !audience.isEmpty { body.audience = audience }
            if let expiresIn { body.expiresIn = try Lifetime.seconds(expiresIn, option: "--expires-in") }
            if let expiresAt {
                body.expiresAt = expiresAt == "never" ? StoredAPIKey.neverExpiresAt : try Moment.end(of: expiresAt, option: "--expires-at", .future, now: now)
            }
            if let notBefore { body.notBefore = try Moment.start(of: notBefore, option: "--not-before", .future, now: now) }
            body.algorithm = algorithm
            body.type = type
            body.name = name
            body.certificateFingerprint = certificateFingerprint.map { FingerprintText.whole($0) ?? $0 }
            if let claims {
                guard let object = try? JSON(parsing: claims).objectValue else { throw .usage("--claims must be a JSON object") }
                body.claims = object
            }
            guard apiKey || prefix == nil && metadata == nil else { throw .usage("--prefix and --metadata need --api-key") }
            (body.apiKey, body.prefix) = (apiKey ? true : nil, prefix)
            if let metadata {
                guard let object = try? JSON(parsing: metadata).objectValue else { throw .usage("--metadata must be a JSON object") }
                body.metadata = object
            }
            return body
        }
    }

    struct Verify: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Verify a token. Exits with code 4 if it is not valid.",
            discussion: """
                Example:
                  credence token verify - --scope orders:read --audience api.example
                """)

        @Argument(help: "The token, or - to read it from standard input.") var token: String
        @Option(help: "Scope that the token must have. Can be repeated.") var scope: [String] = []
        @Option(help: "Audience (aud) that the token must have. Without it, any audience passes.") var audience: String?
        @Option(help: TokenCommand.projectHelp) var project: [String] = []
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            var body = Body<TokenCheckFields>()
            body.token = try TokenArgument.read(token)
            if !scope.isEmpty { body.scope = scope.joined(separator: " ") }
            body.audience = audience
            body.project = try TokenCommand.single(project)
            let verdict = try await connection.remote().post(TokenCommand.verifyPath + "?inspect=true", body.object).decoded(as: TokenVerificationFields.self)
            connection.format.show(verdict.json)
            try Verdict.requireDecided(verdict.reason)
            if !verdict.valid {
                throw .tokenInvalid(
                    "the token was rejected: \(Table.cell(verdict[\.reason])); run `credence token explain` to see each check")
            }
        }
    }

    struct Explain: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Explain why a token is accepted or rejected.",
            discussion: """
                Shows the result of each check and the likely cause of a failure. Exits with code 4 if the token \
                is rejected.

                Example:
                  credence token explain - --audience api.example
                """)

        @Argument(help: ArgumentHelp(StoredTokenArgument.help)) var token: String
        @Option(help: "Scope that the token must have. Can be repeated.") var scope: [String] = []
        @Option(help: "Audience (aud) that the token must have.") var audience: String?
        @Option(help: TokenCommand.projectHelp) var project: [String] = []
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            var body = Body<TokenCheckFields>()
            body.token = try TokenArgument.readAsGiven(token)
            if !scope.isEmpty { body.scope = scope.joined(separator: " ") }
            body.audience = audience
            body.project = try TokenCommand.single(project)
            let remote: Remote = try connection.remote()
            var request = Body<TokenExplanationRequestFields> { $0.check = body }
            if !PastedToken.isWhole(in: body.token) { request.acceptID = true }
            let explanation = try await remote.post("/1.0/tokens/explain", request.object).decoded(as: ExplanationFields.self)
            ExplanationText.show(explanation, connection.format)
            try Verdict.requireDecided(explanation.reason)
            if !explanation.valid {
                throw .tokenInvalid("the token was rejected: \(Table.cell(explanation[\.reason]))")
            }
        }
    }

    struct List: Verb {
        static let configuration = CommandConfiguration(abstract: "List stored tokens. Only API keys, named tokens and tokens with the admin scope are stored.")
        @Option(help: "List only tokens with this subject (sub).") var subject: String?
        @Option(help: "List only tokens with this name.") var name: String?
        @Option(help: "List only tokens with this status: \(TokenStatus.namesText).") var status: String?
        @Option(help: "List only tokens that belong to this role.", completion: Completion.names("roles")) var role: String?
        @Option(help: "List only API keys that end in these four characters.") var lastFour: String?
        @Option(help: ListFilter.scopeHelp) var scope: String?
        @Option(help: ListFilter.expiresBeforeHelp) var expiresBefore: String?
        @Option(help: ListFilter.unusedForHelp) var unusedFor: String?
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            let filter = ListFilter(subject: subject, scope: scope, expiresBefore: expiresBefore, unusedFor: unusedFor, lastFour: lastFour, name: name, status: status, role: role)
            let format: OutputFormat = connection.format
            let isTable: Bool = format == .table
            var list = ListText<TokenFields>(
                connection.format,
                columns: [
                    .init("NAME", \.name), .init("ID", \.id), .init("SUBJECT", \.subject), .init("SCOPES", \.scopes).optional(priority: 2),
                    .init("EXPIRES") { isTable && $0.key.apiKey == true && $0.expiresAt == StoredAPIKey.neverExpiresAt ? "never" : $0[\.expiresAt] }.shortened(to: .date).optional(priority: 3),
                    .init("REVOKED", \.revoked).optional(), .maker { ($0.createdByName, $0.createdBy) }.optional(), .lastUse().optional(priority: 2),
                    .init("STATUS") { token in token.status.map { .string(StatusText.cell($0, blockedBy: token.blockedBy, in: format)) } ?? token[\.status] },
                ])
            list.rows = try await filter.list("/1.0/tokens", by: \.id, at: connection, keeping: list.row)
            // A row begins with the name. Other output keeps the order of the IDs, on which scripts may rely.
            if format.isTableOnTerminal { list.rows.sort() }
            list.show()
        }
    }

    struct Show: Verb {
        static let configuration = CommandConfiguration(abstract: "Show a stored token.")
        @Argument(help: ArgumentHelp(StoredTokenArgument.help), completion: Completion.names("tokens")) var id: String
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            connection.format.show(try await StoredTokenArgument.require(id, connection.remote()).json)
        }
    }
}
