import Crypto
import EventLoop
import TLS

/// Opens a TLS connection to another member: this member's own certificate on one side, the other's
/// pinned key on the other. Confined to the cluster loop.
struct PeerDialer {
    typealias Completion = (Result<any Transport, any Error>) -> Void

    let loop: EventLoop
    let identity: MemberIdentity
    /// Told the key that was shown at an address in place of the pinned one. Nothing has proved it, and the dial fails.
    let onOtherKey: @Sendable (_ publicKey: [UInt8], _ address: String) -> Void
    var backoff = BackoffFactor.usual

    static let connectTimeout: Duration = .seconds(1)
    static let handshakeTimeout: Duration = .seconds(5)

    enum Problem: Error, CustomStringConvertible {
        case noAddress
        case wrongProtocol
        case handshakeTimedOut(after: Duration)

        var description: String {
            switch self {
            case .noAddress: "its host name has no address"
            case .wrongProtocol: "the peer does not speak the Credence peer protocol; check that the address belongs to a member"
            case .handshakeTimedOut(let time): "the TLS handshake took longer than \(time)"
            }
        }
    }

    /// `completion` runs once, on the loop, later.
    func dial(_ address: String, attempt: Int, publicKey: [UInt8], completion: @escaping Completion) {
        let target: HostPort
        let pin = PeerVerification.custom { [onOtherKey] chain in
            if PeerVerification.leafPublicKey(spki: publicKey).accepts(chain) { return true }
            if let shown = chain.first?.subjectPublicKeyInfo { onOtherKey(shown, address) }
            return false
        }
        do {
            target = try HostPort(parsing: address)
        } catch {
            let later = LoopBound(confined: completion, on: loop)
            loop.execute { later.value(.failure(error)) }
            return
        }
        if let literal = SocketAddress(target) { return connect(to: literal, attempt: attempt, pin, completion) }
        let bound = LoopBound(confined: completion, on: loop)
        Task(executorPreference: loop) { [self] in
            let resolved: Result<[SocketAddress], any Error>
            do {
                resolved = .success(try await loop.resolve(host: target.host, port: target.port))
            } catch {
                resolved = .failure(error)
            }
            loop.execute {
                switch resolved {
                case .success(let addresses):
                    // Another one at each attempt, so that an unreachable family does not hide the other.
                    guard !addresses.isEmpty else { return bound.value(.failure(Problem.noAddress)) }
                    connect(to: addresses[attempt % addresses.count], attempt: attempt, pin, bound.value)
                case .failure(let error): bound.value(.failure(error))
                }
            }
        }
    }

    private func connect(to address: SocketAddress, attempt: Int, _ pin: PeerVerification, _ completion: @escaping Completion) {
        // Every third round waits longer, so that a congested network does not prevent a connection.
        ByteStream.connect(to: address, on: loop, timeout: Self.connectTimeout * (attempt % 3 == 2 ? 2 : 1)) { result in
            switch result {
            case .success(let stream): shakeHands(over: stream, pin, completion)
            case .failure(let error): completion(.failure(error))
            }
        }
    }

    private func shakeHands(over stream: ByteStream, _ pin: PeerVerification, _ completion: @escaping Completion) {
        let secure: TLSStream
        do {
            // Only now: it costs far more than to find that nobody listens.
            let context = try TLSContext.client(identity: identity.tls, alpn: [PeerProtocol.name], verification: pin)
            secure = try TLSStream(over: stream, context: context)
        } catch {
            stream.close()
            return completion(.failure(error))
        }
        let timer = LoopTimer(on: loop)
        secure.onHandshake = { [unowned secure] result in
            timer.cancel()
            switch result {
            case .success:
                if secure.negotiatedProtocol == PeerProtocol.name { return completion(.success(secure)) }
                secure.close()
                completion(.failure(Problem.wrongProtocol))
            case .failure(let error): completion(.failure(error))
            }
        }
        let timeout = backoff.stretch(Self.handshakeTimeout)
        // The timer is held by the stream's callback, and lets go of the stream when it is cancelled.
        timer.schedule(after: timeout) {
            secure.close()
            completion(.failure(Problem.handshakeTimedOut(after: timeout)))
        }
        secure.start()
    }
}
