import ArgumentParser
package import Bodies
import HTTPTypes
import JOSE

/// The option of every command that can end many API keys.
struct ConfirmationOptions: ParsableArguments {
    @Flag(help: "Do not prompt for confirmation on a terminal.") var yes: Bool = false

    /// Whether the command may prompt. Otherwise, it need not compute a preview first.
    var mayAsk: Bool { !yes && Terminal.isInteractive }
}

/// Tells the operator how many working credentials a command is about to end, and whether that can be undone.
package struct LossPreview {
    /// On a terminal, ending more API keys than this needs confirmation.
    static let unconfirmedKeysMax: Int64 = 3
    /// For a member that is too busy to count. It must not prevent an urgent revocation.
    static var unknown: LossPreview { LossPreview(nil) }

    private var loss: Body<CredentialLossFields>?

    package init(_ loss: Body<CredentialLossFields>?) { self.loss = loss }

    var isKnown: Bool { loss != nil }

    var json: JSON? { loss?.json }

    var stoppedClients: [String] { loss?.clients ?? [] }

    var needsConfirmation: Bool { loss.map { $0.apiKeys > Self.unconfirmedKeysMax } ?? true }

    /// The preview of a command that ends the same credentials, but cannot be undone.
    var asPermanent: LossPreview {
        var preview: LossPreview = self
        preview.loss?.permanent = true
        return preview
    }

    /// Nil if no stored credential ends and nothing else is permanent, or if that is unknown.
    package var text: String? {
        guard let loss else { return nil }
        guard loss.apiKeys > 0 || loss.tokens > 0 || loss.certificates > 0 else {
            return loss.permanentPart == nil ? nil : permanence
        }
        let counts: String = PlanText.counts(keys: loss.apiKeys, tokens: loss.tokens, certificates: loss.certificates)
        var text = "With this change, \(counts) stop working. "
        if let blocked: Int64 = loss.blocked {
            text += "That includes \(blocked) already disabled, suspended or expired. "
        }
        return text
            + (permanence ?? "\(loss.blocked == nil ? "They" : "The others") work again if you reverse the change.")
    }

    /// Nil if everything can be undone, or if that is unknown.
    var permanence: String? {
        guard let loss else { return nil }
        if loss.permanent { return "This CANNOT be undone." }
        return loss.permanentPart.map { "This permanently ends \(Table.printable($0)). The rest can be undone." }
    }

    /// Prints the preview. Without a terminal, it never stops the command.
    func confirm(yes: Bool, evenIfFew: Bool = false, at remote: Remote) async throws(CommandFailure) {
        if !stoppedClients.isEmpty {
            Terminal.error("These clients stop working: \(Table.printable(stoppedClients.joined(separator: ", "))).")
        }
        if let text { Terminal.error(text) }
        guard !yes, Terminal.isInteractive, needsConfirmation || evenIfFew else { return }
        if !isKnown { Terminal.error("The member did not count the credentials that stop working. There may be many.") }
        try await remote.ask("Continue?")
    }

    // MARK: Asking a member

    /// Lets a member rehearse the change.
    static func of(_ change: ChangeRequest, at remote: Remote) async -> LossPreview {
        await rehearsed(Body { $0.steps = [change.rehearsalStep] }, at: remote)
    }

    static func ofRevokingEverything(before: Int64?, keepsAPIKeys: Bool = false, at remote: Remote) async -> LossPreview
    {
        var request = Body<RehearsalRequestFields>()
        request.steps = []
        request.revokeEverything = true
        request.before = before
        request.keepAPIKeys = keepsAPIKeys
        return await rehearsed(request, at: remote)
    }

    private static func rehearsed(_ request: Body<RehearsalRequestFields>, at remote: Remote) async -> LossPreview {
        LossPreview((try? await remote.rehearse(request))?.ends)
    }
}

extension CommandFailure {
    /// For the failure of a preview, whether the change itself could still succeed, for example on a busy member.
    var mayAffectOnlyPreview: Bool {
        guard let code else { return status == .unreachable }
        return code != .missingScope && code != .roleForbids
    }
}
