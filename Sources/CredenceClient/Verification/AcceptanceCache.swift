import Synchronization

/// Keeps acceptances for as long as their members allow. Rejections are never kept.
final class AcceptanceCache: Sendable, CustomReflectable {
    private struct Entry {
        let caller: CredenceClient.Caller
        let validUntil: Duration
        /// The number of changes that this client had made before the verification. Any later change may be a
        /// revocation, which its own verifications must see immediately.
        let changeCount: UInt64
    }

    private let capacity: Int
    private let entries = Mutex<[VerificationQuery: Entry]>([:])

    init(capacity: Int) { self.capacity = capacity }

    var customMirror: Mirror { Mirror(self, children: []) }

    func caller(for query: VerificationQuery, changeCount: UInt64, now: Duration) -> CredenceClient.Caller? {
        guard let entry = entries.withLock({ $0[query] }) else { return nil }
        guard now < entry.validUntil, entry.changeCount == changeCount else { return nil }
        return entry.caller
    }

    /// Removes the earlier entry of the query, even if the new decision cannot be cached.
    func store(_ decision: Decision, for query: VerificationQuery, changeCount: UInt64) {
        entries.withLock { entries in
            entries[query] = nil
            guard decision.isCacheable, case .accepted(let caller) = decision.verification else { return }
            // Entries last only for seconds, so starting over costs less than tracking their order.
            if entries.count >= capacity { entries.removeAll(keepingCapacity: true) }
            entries[query] = Entry(caller: caller, validUntil: decision.validUntil, changeCount: changeCount)
        }
    }
}
