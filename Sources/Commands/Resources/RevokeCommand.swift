import ArgumentParser
import Bodies
import Crypto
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
              credence revoke customer/42 --with-descendants --since 2d
            """,
        subcommands: [
            RevokeCredentialCommand.self, RevocationCommand.List.self, Undo.self, Tokens.self, Everything.self,
            Subject.self, Token.self, Issuer.self, Key.self, Certificate.self,
        ],
        defaultSubcommand: RevokeCredentialCommand.self)

    struct Undo: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Undo one revocation of a subject, a certificate, descendants or everything.",
            discussion: "The command first counts what will work again. What another revocation covers stays revoked.")
        @OptionGroup var undo: RevocationUndo

        func perform() async throws(CommandFailure) { try await undo.perform() }
    }

    struct Token: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Revoke a token.", shouldDisplay: false)
        @OptionGroup var revocation: TokenRevocation

        func perform() async throws(CommandFailure) {
            try await revocation.perform()
        }
    }

    struct Subject: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Revoke all tokens issued to a subject so far.", shouldDisplay: false)
        @Argument(help: "Subject (sub) of the tokens.") var subject: String
        @Option(help: "Revoke only tokens issued at or before this time: a timestamp, a date (includes the whole day), or an age such as 12h.") var before: String?
        @Flag(help: "Also revoke the certificates, tokens, join tokens and enrollment tokens that this subject created for others.") var withDescendants = false
        @OptionGroup var confirmation: ConfirmationOptions
        @OptionGroup var options: RevocationOptions

        func perform() async throws(CommandFailure) {
            var body = Body<RevocationRequestFields> { $0.subject = subject }
            if let before { body.before = try await Moment.issuedUntil(before, at: options.connection) }
            try await AccessRemoval(options: options, confirmation: confirmation).revoke(body, of: subject, withDescendants: withDescendants)
        }
    }

    struct Issuer: Verb {
        static let configuration = CommandConfiguration(abstract: "Revoke all tokens that an external issuer has issued so far.", shouldDisplay: false)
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
        static let configuration = CommandConfiguration(abstract: "Revoke a signing key. All tokens it signed are rejected immediately and permanently.", shouldDisplay: false)
        @Argument(help: "Key ID (kid).", completion: Completion.names("keys")) var id: String
        @OptionGroup var options: RevocationOptions

        func perform() async throws(CommandFailure) {
            try await options.revoke(Body { $0.keyID = id })
        }
    }

    struct Certificate: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Revoke a client certificate.",
            discussion: "This applies to connections that use the certificate, tokens signed with its key, and tokens bound to it.", shouldDisplay: false)
        @Argument(help: "Name, fingerprint or file of the certificate.", completion: Completion.names("certificates")) var certificate: String
        @Flag(help: "Also revoke the certificates, tokens, join tokens and enrollment tokens that were created with this certificate.") var withDescendants = false
        @OptionGroup var confirmation: ConfirmationOptions
        @OptionGroup var options: RevocationOptions

        func perform() async throws(CommandFailure) {
            let remote = try options.connection.remote()
            let isFile = certificate.contains("/") || FingerprintText.whole(certificate) == nil && PrivateFile.exists(certificate)
            let isName = !PrivateFile.exists(certificate) && TrustArgument.beginning(certificate) == nil
            var (target, holder): (String, String?) = (certificate, nil)
            if isName, let matches = try await remote.matches(of: certificate, kind: "certificate"), matches.count == 1 {
                target = matches[0].id
            } else if isFile {
                target = try FileArgument.client(certificate)
                holder = (try? await remote.matches(of: target, kind: "certificate"))?.first?.id ?? (try? Crypto.Certificate(pem: target))?.fingerprint
            } else if let matches = try await remote.matches(of: certificate, kind: "certificate"), matches.map(\.matchedBy) == ["fingerprint_prefix"] {
                target = matches[0].id
            } else {
                // As for the `trust` commands. This handles short prefixes and members before 0.4.0.
                target = try await TrustArgument.whole(certificate, remote)
            }
            try await AccessRemoval(options: options, confirmation: confirmation).revoke(Body { $0.certificate = target }, of: holder ?? target, withDescendants: withDescendants)
        }
    }

    struct Everything: Verb {
        static let configuration = CommandConfiguration(abstract: "Revoke every token and API key issued up to a given time, regardless of its issuer or key.")
        @Option(help: "Revoke tokens issued at or before this time: a timestamp, a date (includes the whole day), or an age such as 12h.") var before: String
        @Flag(name: .customLong("keep-api-keys"), help: "Revoke only JWTs.") var keepsAPIKeys: Bool = false
        @Flag(help: "Show how many stored credentials would stop working, and change nothing.") var dryRun: Bool = false
        @OptionGroup var confirmation: ConfirmationOptions
        @OptionGroup var options: RevocationOptions

        func perform() async throws(CommandFailure) {
            let remote = try options.connection.remote()
            if keepsAPIKeys || dryRun { try await remote.requireVersion(minor: 5, alternative: "upgrade this one") }
            let preview = await LossPreview.ofRevokingEverything(
                before: try await Moment.issuedUntil(before, at: options.connection), keepsAPIKeys: keepsAPIKeys, at: remote)
            try await preview.confirm(yes: confirmation.yes || dryRun, at: remote)
            if preview.text == nil, let permanence = preview.permanence { Terminal.error(permanence) }
            guard !dryRun else {
                guard preview.isKnown else { throw .refused("the member cannot preview this revocation; it needs the admin scope, a quorum and a time in the past") }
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
    @Argument(help: ArgumentHelp(StoredTokenArgument.help), completion: Completion.names("tokens")) var token: String
    @Flag(help: "Revoke a token ID that the cluster has not stored. Only named tokens and admin tokens are stored.") var unseen = false
    @Flag(help: "With --unseen, accept an ID in any format, such as the jti of a token that was signed elsewhere with an imported key.")
    var anyFormat = false
    @OptionGroup var options: RevocationOptions

    func perform() async throws(CommandFailure) {
        let text = try TokenArgument.read(token)
        if TokenArgument.looksLikeToken(text) { return try await options.revoke(Body { $0.token = text }, of: TokenArgument.claims(text)) }
        let remote = try options.connection.remote()
        guard let matches = try await remote.matches(of: text, kind: "token") else {
            return try await revoke(text, stored: StoredTokenArgument.find(text, remote).map { ($0.id, $0.json) })
        }
        if matches.first?.matchedBy == "secret" || !APIKeyText.all(in: text).isEmpty { return try await options.revoke(Body { $0.token = text }) }
        let stored = matches.filter { $0.matchedBy != "format" }
        guard stored.count <= 1 else { throw StoredTokenArgument.ambiguity(stored.map { ($0.id, $0.subject) }) }
        // The name could hide the ID of an unnamed token, so both are revoked.
        for match in matches where match.matchedBy == "format" {
            _ = try await remote.post("/1.0/revocations", Body<RevocationRequestFields> { $0.tokenID = match.id }.object)
        }
        try await revoke(text, stored: stored.first.map { ($0.id, $0.json) })
    }

    private func revoke(_ text: String, stored: (id: String, details: JSON)?) async throws(CommandFailure) {
        if let stored { return try await options.revoke(Body { $0.tokenID = stored.id }, of: stored.details) }
        guard unseen else {
            throw .notFound("no stored token has this name or ID, so nothing was revoked. To revoke an unnamed token, pass the token itself, or its ID with --unseen")
        }
        let id = try TokenIDList.id(in: text, anyFormat: anyFormat)
        try await options.revoke(Body { $0.tokenID = id })
    }
}

/// What every revocation takes.
struct RevocationOptions: ParsableArguments {
    @Option(help: "Reason to store with the revocation.") var reason: String?
    @Option(help: "When to return: committed (a majority of voters has the revocation on disk), everywhere (every member enforces it), or a shorter wait for every member, such as 2s. Default: committed.") var wait: String?
    @OptionGroup var connection: ConnectionOptions

    /// - Parameter token: what is known of it: its subject, name and end.
    func revoke(_ what: Body<RevocationRequestFields>, of token: JSON? = nil) async throws(CommandFailure) {
        let revocation = try await revokeAndShow(what, of: token)
        if revocation.canBeUndone == true, connection.format == .table {
            showReversal(of: nil, undo: UndoCommands(ids: [revocation.effect.id]))
            Terminal.error("Run that through the Unix socket, with a client certificate, or with a token that is newer than the cutoff.")
        }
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

    func showReversal(of loss: Body<CredentialLossFields>?, undo: UndoCommands, withDescendants: Bool = false) {
        guard connection.format == .table else { return }
        for line in PlanText.reversal(of: loss, undo: undo, withDescendants: withDescendants) { Terminal.error(line) }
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
        guard PropagationWait(wait ?? "committed") != nil else { throw .refused("--wait must be committed or everywhere, or a duration such as 2s; nothing was revoked") }
    }

    func checkEffect(_ effect: Body<RevocationEffectFields>) throws(CommandFailure) {
        guard let wait, wait != "committed", !effect.effectiveEverywhere else { return }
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
        commandName: "revocation", abstract: "List and undo revocations.", shouldDisplay: false, subcommands: [List.self, Remove.self])

    struct List: Verb {
        static let configuration = CommandConfiguration(abstract: "List revocations, oldest first.")
        @OptionGroup var connection: ConnectionOptions

        static func target(of revocation: Body<RevocationFields>, namesToken: Bool) -> String? {
            if namesToken, let id = revocation.tokenID, let name = revocation.label.tokenName, let subject = revocation.label.tokenSubject {
                return "\(id) (\(name) of \(subject))"
            }
            if namesToken, let fingerprint = revocation.certificate ?? revocation.subject, let name = revocation.certificateName {
                return "\(TrustArgument.abbreviated([fingerprint])) (\(name))"
            }
            if namesToken, let fingerprint = revocation.certificate { return TrustArgument.abbreviated([fingerprint]) }
            return [revocation.tokenID, revocation.subject, revocation.certificate, revocation.keyID, revocation.session, revocation.issuer].compactMap(\.self).first
        }

        func perform() async throws(CommandFailure) {
            let namesTokens = connection.format.isTableOnTerminal
            connection.format.show(
                try await connection.remote().list("/1.0/revocations", by: \RevocationFields.id),
                columns: [
                    .init("ID", \.id), .init("KIND", \.kind),
                    .init("WHAT") { Self.target(of: $0, namesToken: namesTokens).map(JSON.string) }.preferring(width: 24),
                    .init("ISSUED UP TO") { Terminal.isOutputTerminal ? $0.before.map { .string(RFC3339.text($0)) } : $0[\.before] }.optional(), .init("REVOKED", \.createdAt).shortened(to: .date).optional(priority: 2),
                    .init("BY") { .string(namesTokens && FingerprintText.whole($0.createdBy) != nil ? TrustArgument.abbreviated([$0.createdBy]) : $0.createdBy) }.optional(), .init("REASON", \.reason).optional(priority: 1),
                ])
        }
    }

    struct Remove: Verb {
        static let configuration = CommandConfiguration(abstract: "Undo a revocation. Revoking a token cannot be undone.")
        @OptionGroup var undo: RevocationUndo

        func perform() async throws(CommandFailure) { try await undo.perform() }
    }
}
