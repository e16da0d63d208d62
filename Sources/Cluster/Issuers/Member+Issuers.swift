import EventLoop
import HashTreeCollections
import Raft
import Synchronization
import TrustStore

extension Member {
    /// Has the leader ask an issuer whether it has a key that nobody here knows. Who verifies does not wait for that.
    package func wantKeys(of issuer: String) { _ = node.keyQuestion(for: issuer) }

    /// The same, for who can wait: returns when this member knows what has come of it, or when that takes too long.
    package func refreshedKeys(of issuer: String) async { await node.keyQuestion(for: issuer)?.value }
}

extension Node {
    /// One at a time, however many tokens come, and none within `IssuerFetch.askSecondsMin` of the last one: nil then.
    nonisolated func keyQuestion(for name: String) -> Task<Void, Never>? {
        guard let issuer = box.view.state.issuers[name], issuer.source != .file else { return nil }
        let now = time.roughSeconds
        return keyQuestions.withLock { questions in
            if let question = questions[name] { return question }
            guard issuer.fetch.isAsked || issuer.fetch.mayAsk(at: now) else { return nil }
            let question = Task {
                await askForKeys(of: name)
                keyQuestions.withLock { $0[name] = nil }
            }
            questions[name] = question
            return question
        }
    }

    /// A name lookup, two requests and their entries in the log.
    private static let answerPatience: Duration = .seconds(25)

    private nonisolated func askForKeys(of name: String) async {
        let deadline = MonotonicInstant.now() + Self.answerPatience
        let asked = await outcome { (node: isolated Node) async throws(ProposeError) in
            try await node.propose(
                AskForIssuerKeys(of: name), by: Node.system, requestID: .random(), timeout: Member.defaultTimeout)
        }
        guard case .success(let question) = asked else { return }
        while let answered = box.view.state.issuers[name]?.fetch.answered, question.result.index > answered,
            deadline > .now()
        {
            let applied = await outcome { (node: isolated Node) async throws(ProposeError) in
                try await node.waitUntilApplied(node.box.view.index.next, timeout: deadline - .now())
            }
            guard case .success = applied else { return }
        }
    }
}
