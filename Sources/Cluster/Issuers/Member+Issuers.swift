import EventLoop
import HashTreeCollections
import Raft
import Synchronization
import TrustStore

extension Member {
    /// Has the leader ask an issuer whether it has a key that nobody here knows. Who verifies does not wait for that.
    package func wantKeys(of issuer: String) { _ = node.keyQuestion(for: issuer) }

    /// The same, for who can wait: returns when this member knows what has come of it.
    ///
    /// - Throws: when it cannot find out, which says nothing of the token.
    package func refreshedKeys(of issuer: String) async throws(ProposeError) {
        try await node.keyQuestion(for: issuer)?.value.get()
    }
}

extension Node {
    typealias KeyQuestion = Task<Result<Void, ProposeError>, Never>

    /// One at a time, however many tokens come, and none within `IssuerFetch.askSecondsMin` of the last one: nil then.
    nonisolated func keyQuestion(for name: String) -> KeyQuestion? {
        guard let issuer = box.view.state.issuers[name], issuer.source != .file else { return nil }
        let now = time.roughSeconds
        return keyQuestions.withLock { questions in
            if let question = questions[name] { return question }
            guard issuer.fetch.isAsked || issuer.fetch.mayAsk(at: now) else { return nil }
            let question = KeyQuestion {
                defer { keyQuestions.withLock { $0[name] = nil } }
                return await outcome { (node: isolated Node) async throws(ProposeError) in
                    try await node.askForKeys(of: name)
                }
            }
            questions[name] = question
            return question
        }
    }

    /// A name lookup, two requests and their entries in the log.
    private static let answerPatience: Duration = .seconds(25)

    private func askForKeys(of name: String) async throws(ProposeError) {
        let deadline = MonotonicInstant.now() + Self.answerPatience
        let question = try await propose(
            AskForIssuerKeys(of: name), by: Node.system, requestID: .random(), timeout: Member.defaultTimeout)
        while let answered = state.issuers[name]?.fetch.answered, question.result.index > answered {
            let now = MonotonicInstant.now()
            guard now < deadline else { throw .notApplied(waitedFor: appliedIndex.next, applied: appliedIndex) }
            _ = try await waitUntilApplied(appliedIndex.next, timeout: deadline - now)
        }
    }
}
