package import Bodies
import HTTPTypes
import JOSE

/// Tells the operator how many working credentials a command is about to end.
package struct LossPreview {
    /// On a terminal, ending more API keys than this needs confirmation.
    static let unconfirmedKeysMax: Int64 = 3

    private let loss: Body<CredentialLossFields>

    package init(_ loss: Body<CredentialLossFields>) { self.loss = loss }

    /// Nil if no stored credential ends.
    package var text: String? {
        guard loss.apiKeys > 0 || loss.tokens > 0 || loss.certificates > 0 else { return nil }
        let keys = PlanText.counted(loss.apiKeys, "API key")
        let tokens = PlanText.counted(loss.tokens, "stored token")
        let certificates = PlanText.counted(loss.certificates, "certificate")
        var text = "With this change, \(keys), \(tokens) and \(certificates) stop working. "
        if let blocked: Int64 = loss.blocked {
            text += "That includes \(blocked) already disabled, suspended or expired. "
        }
        if loss.permanent { return text + "This CANNOT be undone." }
        return text + "\(loss.blocked == nil ? "They" : "The others") work again if you reverse the change."
    }

    /// Prints the preview. Without a terminal, it never stops the command.
    func confirm(yes: Bool) throws(CommandFailure) {
        if let text { Terminal.error(text) }
        if !yes, Terminal.isInteractive, loss.apiKeys > Self.unconfirmedKeysMax { try Terminal.confirm("Continue?") }
    }

    /// Lets a member rehearse the change. Nil if the member cannot count the affected credentials.
    static func of(_ change: ChangeRequest, at remote: Remote) async -> LossPreview? {
        await rehearsed(Body { $0.steps = [change.rehearsalStep] }, at: remote)
    }

    static func ofRevokingEverything(before: Int64?, keepsAPIKeys: Bool = false, at remote: Remote) async
        -> LossPreview?
    {
        var request = Body<RehearsalRequestFields>()
        request.steps = []
        request.revokeEverything = true
        request.before = before
        request.keepAPIKeys = keepsAPIKeys
        return await rehearsed(request, at: remote)
    }

    /// Nil if the member does not count them. An older or busy member must not prevent an urgent revocation.
    private static func rehearsed(_ request: Body<RehearsalRequestFields>, at remote: Remote) async -> LossPreview? {
        let result: Body<RehearsalFields>? = try? await remote.postLong(PlanRehearsal.path, request.object).decoded(
            as: RehearsalFields.self)
        return result?.ends.map(LossPreview.init)
    }
}
