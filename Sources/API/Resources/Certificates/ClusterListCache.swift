import Synchronization
import TrustStore

/// Keeps the responses for the newest CRL of the cluster CA. All request loops share one instance.
final class ClusterListCache: Sendable {
    struct Answers: Sendable {
        let current: Answer
        /// The same CRL signed by the previous cluster CA. Nil if the CRL has no such signature.
        let former: Answer?
    }

    private struct Entry: Sendable {
        let list: ClusterListRecord
        let answers: Answers
    }

    private let newest: Mutex<Entry?> = Mutex(nil)
    /// Held while a CRL is assembled, so that concurrent requests assemble it once. No request loop takes it.
    private let assembly: Mutex<Void> = Mutex(())

    func answers(for list: ClusterListRecord) -> Answers? {
        newest.withLock { $0?.list == list ? $0?.answers : nil }
    }

    func answers(for list: ClusterListRecord, assemble: () throws(Problem) -> Answers) throws(Problem) -> Answers {
        try assembly.withLock { (_) throws(Problem) in
            if let cached: Answers = answers(for: list) { return cached }
            let assembled: Answers = try assemble()
            newest.withLock { $0 = Entry(list: list, answers: assembled) }
            return assembled
        }
    }
}
