import Synchronization
import TrustStore

/// Whether the server has been told to stop. All request loops share one instance.
final class ShutdownState: Sendable {
    private let flag = Atomic<Bool>(false)
    private let onRequest: @Sendable (Actor) -> Void

    init(onRequest: @escaping @Sendable (Actor) -> Void = { _ in }) { self.onRequest = onRequest }

    var hasBegun: Bool { flag.load(ordering: .relaxed) }

    /// Marks the server as stopping, so that `/readyz` fails.
    func begin() { flag.store(true, ordering: .relaxed) }

    /// Stops the server as SIGTERM does, on behalf of a caller of the API.
    func request(by actor: Actor) { onRequest(actor) }
}
