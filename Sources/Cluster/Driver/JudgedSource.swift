import Synchronization

/// Where the cluster loop learns what the request loops have judged.
final class JudgedSource: Sendable {
    /// In a struct of its own, as in `HandlerBox`.
    private struct Source: Sendable {
        let totals: @Sendable () -> JudgedTotals
    }

    private let source = Mutex<Source?>(nil)

    func set(_ totals: @escaping @Sendable () -> JudgedTotals) { source.withLock { $0 = Source(totals: totals) } }

    /// Nothing is judged where nobody serves.
    var totals: JudgedTotals { source.withLock { $0 }?.totals() ?? .zero }
}
