package import EventLoop
internal import Synchronization

/// Runs a bounded number of fetches from external servers on one shared thread, which starts with the first fetch.
package final class OutboundPool: Sendable {
    package static let shared = OutboundPool()
    package static let fetchesMax = 32

    private struct State {
        var loop: EventLoop?
        var fetchCount = 0
    }

    private let state = Mutex(State())

    package init() {}

    deinit { state.withLock { $0.loop?.shutdown() } }

    /// Reserves a place for one fetch and returns the loop to use. The caller must then call `release`.
    ///
    /// Returns nil if the pool is full or its thread cannot start.
    package func reserve() -> EventLoop? {
        state.withLock { state in
            guard state.fetchCount < Self.fetchesMax else { return nil }
            if state.loop == nil { state.loop = try? EventLoop(name: "outbound") }
            guard let loop = state.loop else { return nil }
            state.fetchCount += 1
            return loop
        }
    }

    package func release() { state.withLock { $0.fetchCount -= 1 } }
}
