import EventLoop
import Storage
import Synchronization

/// Lets the indexer and the requests share a member's `SubjectIndex`. Its methods block, so they run on the thread pool.
final class SharedSubjectIndex: Sendable {
    private let path: String
    private let opened: Mutex<SubjectIndex?> = Mutex(nil)
    /// False until the indexer has compared the file with the audit log. Requests must not use it before.
    let isChecked: Atomic<Bool> = Atomic(false)

    init(path: String) { self.path = path }

    /// Opens the file if necessary. After any failure, it deletes the file, and the indexer builds it again.
    func use<Value: Sendable>(_ work: @Sendable (SubjectIndex) throws -> Value) throws -> Value {
        try opened.withLock { opened in
            do {
                let index: SubjectIndex = try opened ?? SubjectIndex(path: path)
                opened = index
                return try work(index)
            } catch {
                isChecked.store(false, ordering: .relaxed)
                opened.take()?.close()
                for file in SubjectIndex.files(at: path) { try? PrivateFile.discard(file) }
                throw error
            }
        }
    }

    func close() {
        isChecked.store(false, ordering: .relaxed)
        opened.withLock { $0.take()?.close() }
    }
}
