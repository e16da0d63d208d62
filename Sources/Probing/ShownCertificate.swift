package import Crypto
import Synchronization

/// The chain that a server presented in a handshake, which runs on the client's loop.
package final class ShownCertificate: Sendable {
    private let value: Mutex<[Certificate]> = Mutex([])

    package init() {}

    package var chain: [Certificate] { value.withLock { $0 } }

    package func note(_ chain: [Certificate]) { value.withLock { $0 = chain } }
}
