package import Raft

extension TrustState {
    /// Returns the state after applying `command`, which is the log entry at `index`. This never fails. An invalid
    /// command is rejected, and the rejection is remembered like any other outcome.
    ///
    /// The caller must apply entries in order and exactly once.
    package func applying(_ command: Command, at index: LogIndex) -> Transition {
        var state = self
        let effects = state.apply(command, at: index)
        return Transition(state: state, changes: effects.changes, outcome: effects.outcome, isRepeat: effects.isRepeat)
    }

    /// Like `applying`, but in place. A batch of entries then copies the table of outcomes only once.
    package mutating func apply(
        _ command: Command, at index: LogIndex
    ) -> (changes: [StateChange], outcome: CommandOutcome, isRepeat: Bool) {
        precondition(index > lastCommandIndex, "entry \(index) applied after \(lastCommandIndex)")
        // The step takes the state, so that no second reference forces a copy of the tables that it changes.
        var step = Step(state: exchange(&self, with: TrustState()), command: command, index: index)
        defer { step.finish(into: &self) }
        step.advance()
        if let earlier = step.state.requests[command.requestID] {
            return (changes: step.changes, outcome: Self.answer(to: command.kind, from: earlier), isRepeat: true)
        }
        let outcome = step.attempt()
        step.remember(outcome)
        return (changes: step.changes, outcome: outcome, isRepeat: false)
    }

    /// The outcome of the request with this ID, if it is still remembered. Returns a rejection if the ID was used for
    /// another kind of command.
    package func answer(to requestID: RequestID, kind: ChangeKind) -> CommandOutcome? {
        requests[requestID].map { Self.answer(to: kind, from: $0) }
    }

    /// The result of the request with this ID. Nil if the request was rejected, or is not remembered.
    package func result(of requestID: RequestID) -> CommandResult? {
        guard case .done(let result)? = requests[requestID]?.outcome else { return nil }
        return result
    }

    private static func answer(to kind: ChangeKind, from earlier: RequestRecord) -> CommandOutcome {
        guard earlier.kind == kind.name else {
            return .refused(
                CommandRefusal(
                    .requestReused,
                    "this request id was used for \(earlier.kind) before; use a new one"))
        }
        return earlier.outcome
    }
}
