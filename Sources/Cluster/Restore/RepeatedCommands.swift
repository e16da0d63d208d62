import Raft
import TrustStore

/// Finds the revocations that repeat a dropped one. They changed no state when they were made, so they are applied to a state
/// without the dropped entries.
///
/// Edits are left out, because a later edit may only carry the values of the mistake.
struct RepeatedCommands {
    private(set) var state: TrustState

    /// - Parameter state: The state before the dropped entries.
    init(on state: TrustState) { self.state = state.forRehearsal }

    /// - Parameter command: An accepted command that follows the dropped entries.
    mutating func take(_ command: Command, at index: LogIndex) {
        if let change: any Change = Self.explicitPart(of: command) { apply(change, of: command, at: index) }
    }

    /// - Parameter command: An accepted command of another request, which was logged among the dropped entries.
    mutating func take(whole command: Command, at index: LogIndex) { apply(command.change, of: command, at: index) }

    private mutating func apply(_ change: any Change, of command: Command, at index: LogIndex) {
        guard index > state.lastCommandIndex else { return }
        // The caller's role may not exist in this state.
        let actor = TrustStore.Actor(id: command.actor.id, method: command.actor.method, address: nil)
        let proposal = TrustStore.Proposal(
            requestID: command.requestID, proposedAfter: command.proposedAfter, actor: actor, change: change)
        _ = state.apply(Command(proposal, stampedAtMilliseconds: command.stampedAtMilliseconds), at: index)
    }

    /// The part that revokes, suspends or disables something by name, or that ends such a state.
    private static func explicitPart(of command: Command) -> (any Change)? {
        if command.change is RaiseFeatureLevel { return command.change }
        // The leader's cleanup may result from the mistake.
        if command.actor.method == TrustStore.Actor.system.method { return nil }
        // An earlier restore may have copied the mistake, which would hide a repetition again.
        if command.actor.method == Rebuilding.operatorOfMachine.method { return nil }
        switch command.change {
        case is RevokeToken, is RevokeTokens, is RemoveNamedToken, is Revoke, is WithdrawRevocation, is SuspendSubject,
            is ResumeSubject:
            return command.change
        case let edit as EditAPIKeys: return edit.onlyDisablingOrEnabling
        default: return nil
        }
    }
}
