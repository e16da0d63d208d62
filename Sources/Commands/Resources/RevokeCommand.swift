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
            RevokeCredentialCommand.self, List.self, RevokeUndoCommand.self, Tokens.self, Everything.self,
        ],
        defaultSubcommand: RevokeCredentialCommand.self)

    struct Everything: Verb {
        static let configuration = CommandConfiguration(abstract: "Revoke every token and API key issued up to a given time, regardless of its issuer or key.")
        @Option(help: "Revoke tokens issued at or before this time: a timestamp, a date (includes the whole day), or an age such as 12h.") var before: String
        @Flag(name: .customLong("keep-api-keys"), help: "Revoke only JWTs.") var keepsAPIKeys: Bool = false
        @Flag(help: "Show how many stored credentials would stop working, and change nothing.") var dryRun: Bool = false
        @OptionGroup var confirmation: ConfirmationOptions
        @OptionGroup var options: RevocationOptions

        func perform() async throws(CommandFailure) {
            let remote = try options.connection.remote()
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
            try await revoke(body, at: remote)
        }

        private func revoke(_ request: Body<RevocationRequestFields>, at remote: Remote) async throws(CommandFailure) {
            var body: Body<RevocationRequestFields> = request
            body.reason = options.reason
            body.wait = options.wait
            let revocation = try await remote.post("/1.0/revocations", body.object).decoded(as: RevocationResultFields.self)
            if let text = options.connection.format.text(of: revocation.json) { Terminal.out(text) } else { show(revocation, before: body.before) }
            for line in PlanText.remainder(revocation.remainder, warnings: revocation.warnings) { Terminal.error(line) }
            try options.checkEffect(revocation.effect)
        }

        private func show(_ revocation: Body<RevocationResultFields>, before: Int64?) {
            let format: OutputFormat = options.connection.format
            Terminal.error("revoked at index \(revocation.effect.index)\(before.map { ": tokens issued up to \(RFC3339.text($0))" } ?? "")")
            if let members = revocation.effect.members {
                format.show(members, columns: [.init("MEMBER", \.name), .init("REFUSES BECAUSE", \.reason, heading: "STATUS")])
            }
            guard revocation.canBeUndone == true, format == .table else { return }
            for line in UndoCommands(ids: [revocation.effect.id]).lines(withDescendants: false) { Terminal.error(line) }
            Terminal.error("Run that through the Unix socket, with a client certificate, or with a token that is newer than the cutoff.")
        }
    }
}

/// The options of `revoke everything` and `revoke tokens`.
struct RevocationOptions: ParsableArguments {
    @Option(help: "Reason to store with the revocation.") var reason: String?
    @Option(help: "When to return: committed (a majority of voters has the revocation on disk), everywhere (every member enforces it), or a shorter wait for every member, such as 2s. Default: committed.") var wait: String?
    @OptionGroup var connection: ConnectionOptions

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

extension RevokeCommand {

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
}
