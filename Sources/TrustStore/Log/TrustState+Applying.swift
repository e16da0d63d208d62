package import Raft

extension TrustState {
    /// The state after `command`, which is the log's entry `index`. Never fails: what cannot be done is
    /// refused, and the refusal is remembered like any other answer.
    ///
    /// The caller applies entries in order, each once.
    package func applying(_ command: Command, at index: LogIndex) -> Transition {
        var state = self
        let effects = state.apply(command, at: index)
        return Transition(state: state, changes: effects.changes, outcome: effects.outcome, isRepeat: effects.isRepeat)
    }

    /// The same in place. The answers of many entries then go into one copy of the table of answers, and not each into its own.
    package mutating func apply(
        _ command: Command, at index: LogIndex
    ) -> (changes: [StateChange], outcome: CommandOutcome, isRepeat: Bool) {
        precondition(index > lastCommandIndex, "entry \(index) applied after \(lastCommandIndex)")
        var step = Step(state: exchange(&self, with: TrustState()), command: command, index: index)
        defer { step.finish(into: &self) }
        step.advance()
        if let earlier = step.state.requests[command.requestID] {
            return (step.changes, Self.answer(to: command.kind, from: earlier), true)
        }
        let outcome = step.attempt()
        step.remember(outcome)
        return (step.changes, outcome, false)
    }

    /// What a request with this id has been answered, if it still is remembered; a refusal when the id
    /// was used for another kind of command.
    package func answer(to requestID: RequestID, kind: ChangeKind) -> CommandOutcome? {
        requests[requestID].map { Self.answer(to: kind, from: $0) }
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
