import ArgumentParser
import Bodies
import EventLoop
import HTTP
import Intake
import JOSE
import Notation

struct RevokeCommand: Noun {
    static let configuration = CommandConfiguration(
        commandName: "revoke", abstract: "Revoke a credential or an owner on every member.",
        usage: "credence revoke <text> [--dry-run] [--with-descendants] [--since <since>]\ncredence revoke <subcommand>",
        discussion: """
            The text can be a token, a client secret, a subject, a certificate file, or any name, ID or fingerprint that Credence shows. \
            If it equals a subcommand, put -- before it. See `credence revoke credential --help` for all options.

            Example:
              credence revoke alice --with-descendants --since 2d
            """,
        subcommands: [
            RevokeCredentialCommand.self, Subject.self, RevocationCommand.List.self, Undo.self, Tokens.self, Everything.self,
        ],
        groupedSubcommands: [CommandGroup(name: "Revoke one kind, without a plan", subcommands: [Token.self, Issuer.self, Key.self, Certificate.self])],
        defaultSubcommand: RevokeCredentialCommand.self)

    struct Undo: Verb {
        static let configuration = CommandConfiguration(abstract: "Undo one revocation of a subject or a certificate. Other revocations stay in effect.")
        @Argument(help: "ID of the revocation, as shown by `credence revoke list`.") var id: String
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) { try await RevocationCommand.undo(id, connection) }
    }

    struct Token: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Revoke a token.",
            discussion: """
                Example:
                  credence revoke token ci-deploy --reason leaked --wait everywhere
                """)
        @OptionGroup var revocation: TokenRevocation

        func perform() async throws(CommandFailure) {
            try await revocation.perform()
        }
    }

    struct Subject: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Revoke all tokens issued to a subject so far.",
            discussion: """
                Example:
                  credence revoke subject alice --reason 'lost laptop'
                """)
        @Argument(help: "Subject (sub) of the tokens.") var subject: String
        @Option(help: "Revoke only tokens issued at or before this time: a timestamp, a date (includes the whole day), or an age such as 12h.") var before: String?
        @Flag(help: "Also revoke the certificates, tokens, join tokens and enrollment tokens that this subject created for others.") var withDescendants = false
        @OptionGroup var options: RevocationOptions

        func perform() async throws(CommandFailure) {
            var body = Body<RevocationRequestFields> { $0.subject = subject }
            if let before { body.before = try await Moment.issuedUntil(before, at: options.connection) }
            try await AccessRemoval(options: options).revoke(body, of: subject, withDescendants: withDescendants)
        }
    }

    struct Issuer: Verb {
        static let configuration = CommandConfiguration(abstract: "Revoke all tokens that an external issuer has issued so far.")
        @Argument(help: "Name of the issuer, as shown by `credence issuer list`.", completion: Completion.names("issuers")) var name: String
        @Option(help: "Revoke only tokens issued at or before this time: a timestamp, a date (includes the whole day), or an age such as 12h.") var before: String?
        @OptionGroup var options: RevocationOptions

        func perform() async throws(CommandFailure) {
            var body = Body<RevocationRequestFields> { $0.issuer = name }
            if let before { body.before = try await Moment.issuedUntil(before, at: options.connection) }
            try await options.revoke(body)
        }
    }

    struct Key: Verb {
        static let configuration = CommandConfiguration(abstract: "Revoke a signing key. All tokens it signed are rejected immediately and permanently.")
        @Argument(help: "Key ID (kid).", completion: Completion.names("keys")) var id: String
        @OptionGroup var options: RevocationOptions

        func perform() async throws(CommandFailure) {
            try await options.revoke(Body { $0.keyID = id })
        }
    }

    struct Certificate: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Revoke a client certificate.",
            discussion: "This applies to connections that use the certificate, tokens signed with its key, and tokens bound to it.")
        @Argument(help: "Name, fingerprint or file of the certificate.", completion: Completion.names("certificates")) var certificate: String
        @Flag(help: "Also revoke the certificates, tokens, join tokens and enrollment tokens that were created with this certificate.") var withDescendants = false
        @OptionGroup var options: RevocationOptions

        func perform() async throws(CommandFailure) {
            let remote = try options.connection.remote()
            // The lookup below remains for files, short prefixes and members before 0.4.0.
            let dryRun = Body<RevokeRequestFields> { ($0.text, $0.kind, $0.dryRun) = (certificate, "certificate", true) }
            if !PrivateFile.exists(certificate), FingerprintText.whole(certificate) == nil,
                let plan = try? await remote.post(RevokeCredentialCommand.path, dryRun.object).decoded(as: RevokeResultFields.self),
                plan.outcome == "planned", let match = plan.matches.first, match.matchedBy != "name" || TrustArgument.beginning(certificate) == nil
            {
                return try await AccessRemoval(options: options).revoke(Body { $0.certificate = match.id }, of: match.id, withDescendants: withDescendants)
            }
            var isFile = certificate.contains("/") || FingerprintText.whole(certificate) == nil && PrivateFile.exists(certificate)
            // A name may have a dot, as a file that is not there has.
            if !isFile, certificate.contains(".") { isFile = (try? await TrustArgument.fingerprint(certificate, remote)) == nil }
            var fingerprint = isFile ? try FileArgument.fingerprint(certificate) : try await TrustArgument.whole(certificate, remote)
            if isFile, let entry = try await LostRenewal(file: certificate, at: remote) {
                try await entry.revokeFile(reason: options.reason, at: remote)
                fingerprint = entry.entryFingerprint
            }
            try await AccessRemoval(options: options).revoke(
                Body { $0.certificate = fingerprint }, of: fingerprint, withDescendants: withDescendants)
        }
    }

    struct Everything: Verb {
        static let configuration = CommandConfiguration(abstract: "Revoke every token and API key issued up to a given time, regardless of its issuer or key.")
        @Option(help: "Revoke tokens issued at or before this time: a timestamp, a date (includes the whole day), or an age such as 12h.") var before: String
        @Flag(name: .customLong("keep-api-keys"), help: "Revoke only JWTs.") var keepsAPIKeys: Bool = false
        @Flag(help: "Show how many stored credentials would stop working, and change nothing.") var dryRun: Bool = false
        @Flag(help: "Do not prompt for confirmation on a terminal.") var yes: Bool = false
        @OptionGroup var options: RevocationOptions

        func perform() async throws(CommandFailure) {
            let remote = try options.connection.remote()
            if keepsAPIKeys || dryRun { try await remote.requireVersion(minor: 5, alternative: "upgrade this one") }
            let preview = await LossPreview.ofRevokingEverything(
                before: try await Moment.issuedUntil(before, at: options.connection), keepsAPIKeys: keepsAPIKeys, at: remote)
            try preview?.confirm(yes: yes || dryRun)
            guard !dryRun else {
                guard preview != nil else { throw .refused("the member cannot preview this revocation; it needs the admin scope, a quorum and a time in the past") }
                return Terminal.error("This was a dry run, so nothing was revoked.")
            }
            // Tokens may have been issued during the prompt.
            var body = Body<RevocationRequestFields>()
            body.before = try await Moment.issuedUntil(before, at: options.connection)
            if keepsAPIKeys { body.keepAPIKeys = true }
            try await options.revoke(body)
        }
    }
}

/// What `revoke token` and `token revoke` have in common: everything.
struct TokenRevocation: ParsableArguments {
    @Argument(help: "The token, its name or its ID (jti). Use - to read it from standard input.", completion: Completion.names("tokens")) var token: String
    @Flag(help: "Revoke a token ID that the cluster has not stored. Only named tokens and admin tokens are stored.") var unseen = false
    @Flag(help: "With --unseen, accept an ID in any format, such as the jti of a token that was signed elsewhere with an imported key.")
    var anyFormat = false
    @OptionGroup var options: RevocationOptions

    func perform() async throws(CommandFailure) {
        let text = try TokenArgument.read(token)
        if TokenArgument.looksLikeToken(text) { return try await options.revoke(Body { $0.token = text }, of: TokenArgument.claims(text)) }
        let remote = try options.connection.remote()
        if await Self.isAPIKey(text, remote) { return try await options.revoke(Body { $0.token = text }) }
        let known: Body<TokenFields>?
        do throws(CommandFailure) {
            known = try await Self.known(text, remote)
        } catch {
            // A role may allow revoking without listing. The member then checks that the ID is stored.
            guard error.code == .missingScope, let id = try? TokenIDList.id(in: text, anyFormat: anyFormat) else { throw error }
            return try await options.revoke(Body { $0.tokenID = id })
        }
        if let known, known.id != text, TokenIDText.isStandard(text) {
            // The name could hide the ID of an unnamed token, so both are revoked. Roles cannot revoke such an ID.
            do throws(CommandFailure) { _ = try await remote.post("/1.0/revocations", Body<RevocationRequestFields> { $0.tokenID = text }.object) } catch {
                if unseen { throw error }
            }
        }
        if let known { return try await options.revoke(Body { $0.tokenID = known.id }, of: known.json) }
        guard unseen else {
            throw .refused("no stored token has this name or ID, so nothing was revoked. To revoke an unnamed token, pass the token itself, or its ID with --unseen")
        }
        let id = try TokenIDList.id(in: text, anyFormat: anyFormat)
        try await options.revoke(Body { $0.tokenID = id })
    }

    /// An imported key has no format of its own, so only a member can recognize it.
    private static func isAPIKey(_ text: String, _ remote: Remote) async -> Bool {
        guard APIKeyText.all(in: text).isEmpty else { return true }
        let check = Body<TokenCheckFields> { $0.token = text }
        guard text.utf8.count >= 16, let verdict = try? await remote.post("/1.0/tokens/verify", check.object).decoded(as: TokenVerificationFields.self) else { return false }
        return verdict.tokenID != nil
    }

    /// By its id, or by its name.
    static func known(_ text: String, _ remote: Remote) async throws(CommandFailure) -> Body<TokenFields>? {
        // The text becomes part of a URL, which proxies log.
        guard APIKeyText.all(in: text).isEmpty else { throw .usage("this is an API key, and not its name or ID; `credence token explain` shows both") }
        let tokens = try await ExistingResources(remote: remote).tokens(withNameOrID: text)
        if let token = tokens.first(where: { $0.id == text }) { return token }
        let named = tokens.filter { $0.name == text }
        guard named.count <= 1 else {
            throw .refused("\(named.count) tokens have this name; pass one of these IDs: \(named.map(\.id).joined(separator: ", "))")
        }
        let id = TokenIDText.unwrapped(text)
        guard named.isEmpty, id != text else { return named.first }
        return try await ExistingResources(remote: remote).tokens(withNameOrID: id).first { $0.id == id }
    }
}

/// What every revocation takes.
struct RevocationOptions: ParsableArguments {
    @Option(help: "Reason to store with the revocation.") var reason: String?
    @Option(help: "When to return: committed (a majority of voters has the revocation on disk) or everywhere (every member enforces it). Default: committed.") var wait: String?
    @OptionGroup var connection: ConnectionOptions

    /// - Parameter token: what is known of it: its subject, name and end.
    func revoke(_ what: Body<RevocationRequestFields>, of token: JSON? = nil) async throws(CommandFailure) {
        let revocation = try await revokeAndShow(what, of: token)
        for line in PlanText.remainder(revocation.remainder, warnings: revocation.warnings) { Terminal.error(line) }
        try checkEffect(revocation.effect)
    }

    /// - Returns: the member's answer, for `checkEffect`.
    func revokeAndShow(_ what: Body<RevocationRequestFields>, of token: JSON? = nil) async throws(CommandFailure) -> Body<RevocationResultFields> {
        var body = what
        body.reason = reason
        body.wait = wait
        let revocation = try await connection.remote().post("/1.0/revocations", body.object).decoded(as: RevocationResultFields.self)
        try RevocationCheck.require(revocation, count: 1)
        let until = what.before.map { "tokens issued up to \(RFC3339.text($0))" }
        show(revocation.json, effect: revocation.effect, of: Self.described(token) ?? until, isUnstored: revocation.stored == 0)
        return revocation
    }

    func show(_ response: JSON, effect: Body<RevocationEffectFields>, of target: String? = nil, isUnstored: Bool = false) {
        if let text = connection.format.text(of: response) { return Terminal.out(text) }
        Terminal.error("revoked at index \(effect.index)\(target.map { ": \($0)" } ?? "")")
        if isUnstored { Terminal.error(RevocationCheck.summary(count: 1, stored: 0)) }
        if let members = effect.members {
            connection.format.show(members, columns: [.init("MEMBER", \.name), .init("REFUSES BECAUSE", \.reason, heading: "STATUS")])
        }
    }

    /// For a command whose last request alone carries it: the member would object when the rest is done.
    func checkWait() throws(CommandFailure) {
        guard [nil, "committed", "everywhere"].contains(wait) else { throw .refused("--wait must be committed or everywhere; nothing was revoked") }
    }

    func checkEffect(_ effect: Body<RevocationEffectFields>) throws(CommandFailure) {
        guard wait == "everywhere", !effect.effectiveEverywhere else { return }
        throw .refused(
            "revoked at index \(effect.index), but not every member has confirmed the revocation yet; check `credence cluster status` and `credence doctor`, and run this command again")
    }
}

extension RevocationOptions {
    private static func described(_ token: JSON?) -> String? {
        guard let token, let subject = (token["subject"] ?? token["sub"])?.stringValue else { return nil }
        let name = token["name"]?.stringValue.map { "\"\(Table.printable($0))\", " } ?? ""
        let end = token["expires_at"]?.stringValue ?? token["exp"]?.integerValue.map(RFC3339.text)
        return "\(name)subject \(Table.printable(subject))" + (end.map { ", due to expire at \($0)" } ?? "")
    }
}

struct RevocationCommand: Noun {
    static let configuration = CommandConfiguration(
        commandName: "revocation", abstract: "List and undo revocations.", subcommands: [List.self, Remove.self])

    static func undo(_ id: String, _ connection: ConnectionOptions) async throws(CommandFailure) {
        _ = try await connection.remote().delete("/1.0/revocations/\(PercentEncoding.encode(id))")
    }

    struct List: Verb {
        static let configuration = CommandConfiguration(abstract: "List revocations, oldest first.")
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            connection.format.show(
                try await connection.remote().list("/1.0/revocations", by: \RevocationFields.id),
                columns: [
                    .init("ID", \.id), .init("KIND", \.kind),
                    .init("WHAT") { [$0.tokenID, $0.subject, $0.certificate, $0.keyID, $0.session, $0.issuer].compactMap(\.self).first.map(JSON.string) },
                    .init("ISSUED UP TO", \.before), .init("REVOKED", \.createdAt),
                    .init("BY", \.createdBy), .init("REASON", \.reason),
                ])
        }
    }

    struct Remove: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Undo the revocation of a subject or a certificate. Revoking a token cannot be undone.")
        @Argument(help: "ID of the revocation, as shown by `credence revocation list`.") var id: String
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            try await RevocationCommand.undo(id, connection)
        }
    }
}
