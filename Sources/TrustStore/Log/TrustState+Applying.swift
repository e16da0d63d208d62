package import Raft

extension TrustState {
    /// The state after `command`, which is the log's entry `index`. Never fails: what cannot be done is
    /// refused, and the refusal is remembered like any other answer.
    ///
    /// The caller applies entries in order, each once.
    package func applying(_ command: Command, at index: LogIndex) -> Transition {
        var state = self
        return state.apply(command, at: index)
    }

    /// The same in place. The answers of many entries then go into one copy of the table of answers, and not each into its own.
    package mutating func apply(_ command: Command, at index: LogIndex) -> Transition {
        precondition(index > lastCommandIndex, "entry \(index) applied after \(lastCommandIndex)")
        var step = Step(state: exchange(&self, with: TrustState()), command: command, index: index)
        defer { self = step.state }
        step.advance()
        if let earlier = step.state.requests[command.requestID] {
            return step.finished(with: Self.answer(to: command.change.kind, from: earlier), isRepeat: true)
        }
        let outcome = step.attempt()
        step.remember(outcome)
        return step.finished(with: outcome, isRepeat: false)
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
