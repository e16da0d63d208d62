import Synchronization

/// Lets the cluster loop read how many tokens the request loops have accepted and rejected.
final class JudgedSource: Sendable {
    /// Wraps the closure, because Swift would add a layer to a bare closure at each access (see `HandlerBox`).
    private struct Source: Sendable {
        let totals: @Sendable () -> JudgedTotals
    }

    private let source = Mutex<Source?>(nil)

    func set(_ totals: @escaping @Sendable () -> JudgedTotals) { source.withLock { $0 = Source(totals: totals) } }

    /// The totals are zero until a source is set.
    var totals: JudgedTotals { source.withLock { $0 }?.totals() ?? .zero }
}
