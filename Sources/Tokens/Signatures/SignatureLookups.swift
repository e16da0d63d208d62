internal import Synchronization

/// Counts the cache lookups of one thread. Only that thread writes, and any thread may read.
final class SignatureLookups: Sendable {
    struct Counter: ~Copyable, Sendable {
        private let count: Atomic<UInt64> = Atomic(0)

        var value: UInt64 { count.load(ordering: .relaxed) }

        func increment() { count.store(value &+ 1, ordering: .relaxed) }
    }

    let threadHits = Counter()
    let sharedHits = Counter()
    let misses = Counter()
}
