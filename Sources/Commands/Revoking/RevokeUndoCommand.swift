import ArgumentParser
import Bodies
import HTTP
import HTTPTypes
import JOSE
import Notation

struct RevokeUndoCommand: Verb {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "undo", abstract: "Undo one revocation of a subject, a certificate, descendants or everything.",
        discussion: "The command first counts what will work again. What another revocation covers stays revoked.")

    @Argument(help: "ID of the revocation, as shown by `credence revoke list`.") var id: String
    @Flag(help: "Show how many stored credentials would work again, and change nothing.") var dryRun: Bool = false
    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var connection: ConnectionOptions

    func perform() async throws(CommandFailure) {
        let remote: Remote = try connection.remote()
        guard !dryRun else { return try await rehearse(at: remote) }
        let gain: Body<CredentialGainFields>? = try await gainIfAvailable(at: remote)
        for line in gain.map(Self.lines) ?? [] { Terminal.error(line) }
        try await confirm(gain, at: remote)

        let result: Body<WithdrawalResultFields> = try await remote.call(
            .delete, Remote.waitingEverywhere("/1.0/revocations/\(PercentEncoding.encode(id))"), body: nil,
            timeout: Remote.uploadTimeout
        ).decoded(as: WithdrawalResultFields.self)
        if let text = connection.format.text(of: result.json) { Terminal.out(text) }
        let reach: String =
            result.effect.effectiveEverywhere == true ? " on every member" : ", but not every member has confirmed that"
        Terminal.error("Revocation \(Table.printable(id))\(Self.target(of: result.undone)) is undone\(reach).")
        for warning in result.warnings ?? [] { Terminal.error("WARNING: \(Table.printable(warning))") }
    }

    private func rehearse(at remote: Remote) async throws(CommandFailure) {
        guard let gain: Body<CredentialGainFields> = try await gain(at: remote) else {
            throw .refused("the member did not count the credentials that would work again")
        }
        if let text = connection.format.text(of: gain.json) { Terminal.out(text) }
        for line in Self.lines(gain) { Terminal.error(line) }
        Terminal.error("This was a dry run, so nothing was undone.")
    }

    private func gain(at remote: Remote) async throws(CommandFailure) -> Body<CredentialGainFields>? {
        var request = Body<RehearsalRequestFields>()
        request.steps = []
        request.undo = id
        return try await remote.rehearse(request).restores
    }

    /// Nil if the member is too busy to count. Throws if it would reject the undo itself.
    private func gainIfAvailable(at remote: Remote) async throws(CommandFailure) -> Body<CredentialGainFields>? {
        do throws(CommandFailure) {
            return try await gain(at: remote)
        } catch {
            guard error.mayAffectOnlyPreview else { throw error }
            return nil
        }
    }

    private func confirm(_ gain: Body<CredentialGainFields>?, at remote: Remote) async throws(CommandFailure) {
        guard confirmation.mayAsk else { return }
        if let gain {
            guard gain.administratorsCount > 0 || gain.apiKeys > LossPreview.unconfirmedKeysMax else { return }
        } else {
            Terminal.error("The member did not count the credentials that work again.")
        }
        try await remote.ask("Undo the revocation?")
    }

    private static func lines(_ gain: Body<CredentialGainFields>) -> [String] {
        let counts: String = PlanText.counts(keys: gain.apiKeys, tokens: gain.tokens, certificates: gain.certificates)
        var text: String = "This undo brings back \(counts). "
        if gain.blocked > 0 { text += "Of these, \(gain.blocked) stay disabled, suspended or expired. " }
        let warnings: [String] = (gain.impact.warnings ?? []).map { "WARNING: \(Table.printable($0))" }
        text += "Unnamed tokens and the clients of trusted CAs are not counted."
        return [text] + warnings + PlanText.issuers(in: gain)
    }

    private static func target(of revocation: Body<RevocationFields>?) -> String {
        guard let revocation else { return "" }
        guard revocation.kind != "everything" else { return " of all tokens" }
        guard let name: String = revocation.subject ?? revocation.certificate else { return "" }
        return (revocation.kind == "descendants" ? " of the descendants of " : " of ") + Table.printable(name)
    }
}
