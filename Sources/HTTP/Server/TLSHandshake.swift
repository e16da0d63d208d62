internal import EventLoop
internal import TLS

/// A connection between being accepted and being served: either it becomes an HTTP connection, or it goes to the peers,
/// or it ends. A connection that ends without sending a handshake, such as a TCP health check, is not reported as a failure.
final class TLSHandshake {
    private let stream: TLSStream
    private let owner: RequestLoop
    private var deadline: HandshakeDeadline
    let beganAt = MonotonicInstant.now()
    private let socket: ByteStream
    /// The socket's peer, or the client that a trusted proxy named.
    private var clientAddress: SocketAddress?
    /// What has arrived of a possible PROXY header. `ProxyHeader` limits its length.
    private var preamble: [UInt8] = []
    /// The bytes that wait in the queue for TLS.
    private var unread: [UInt8] = []
    private var passToTLS: ((borrowing Span<UInt8>) -> Void)?
    private var hasProxyHeader = false
    /// The first byte that was passed to TLS.
    private var firstByte: UInt8?
    /// True once the client has been told that this port needs HTTPS.
    private var isRefused: Bool = false
    /// True once TLS has received any bytes.
    private(set) var hasBegun: Bool = false

    /// RFC 8446 §5.1: the content type of a handshake record.
    private static let handshakeRecord: UInt8 = 22

    init(_ stream: ByteStream, context: TLSContext, owner: RequestLoop, until deadline: MonotonicInstant) throws(TLSError) {
        self.stream = try TLSStream(over: stream, context: context)
        self.owner = owner
        self.deadline = HandshakeDeadline(deadline, waitMax: owner.settings.timeouts.handshakeQueue)
        socket = stream
        clientAddress = stream.peerAddress?.unmapped
        if owner.settings.allowsTLS12 { try self.stream.allowTLS12() }
    }

    func start() {
        stream.onHandshake = { [self] result in
            switch result {
            case .success: completed()
            case .failure(let error): failed(error)
            }
        }
        passToTLS = socket.onBytes
        socket.onBytes = { [self] bytes in
            preamble.append(bytes)
            guard let first = bytesAfterProxyHeader(), !first.isEmpty else { return }
            (preamble, firstByte) = ([], first[0])
            guard !PlainHTTPRefusal.isRequest(beginningWith: first[0]) else { return refusePlainHTTP() }
            enqueue(first.span)
        }
        stream.onClose = { [self] _ in owner.forget(self) }
        stream.start()
    }

    var isOpen: Bool { stream.isOpen }

    /// Every read waits its turn, because any of them can complete the message that starts the key exchange.
    private func enqueue(_ bytes: borrowing Span<UInt8>) {
        unread.append(bytes)
        socket.pauseReading()
        deadline.beginWaiting(at: .now())
        owner.waitingHandshakes.add(self)
    }

    /// Passes the waiting bytes to TLS.
    func proceed() {
        closeIfAbandoned()
        guard isOpen else { return }
        hasBegun = true
        deadline.endWaiting(at: .now())
        let bytes: [UInt8] = exchange(&unread, with: [])
        socket.onBytes = passToTLS
        socket.resumeReading()
        passToTLS?(bytes.span)
        if stream.isHandshaking { socket.onBytes = { [self] in enqueue($0) } }
    }

    /// Reading is paused in the queue, so the socket does not report that its client has left. A client may close its side
    /// after its last message, but not after its first.
    private func closeIfAbandoned() {
        guard isOpen, !hasBegun, !unread.isEmpty, socket.hasPeerClosed else { return }
        report(.closed)
        stream.close()
    }

    func tick(at now: MonotonicInstant) {
        closeIfAbandoned()
        guard let cause: HandshakeFailure.Cause = deadline.failure(at: now), stream.isOpen else { return }
        if !isRefused, firstByte != nil || !preamble.isEmpty { report(cause) }
        stream.close()
    }

    /// Nil while the header is incomplete, and after it was rejected.
    private func bytesAfterProxyHeader() -> [UInt8]? {
        let header = hasProxyHeader ? .absent : ProxyHeader(parsing: preamble)
        let isTrusted = owner.settings.trustedProxies.accepts(.proxyProtocol, from: socket.peerAddress)
        switch header {
        case .absent:
            return preamble
        case .incomplete:
            return nil
        case .complete(let source, let byteCount) where isTrusted:
            hasProxyHeader = true
            clientAddress = source?.unmapped ?? clientAddress
            preamble.removeFirst(byteCount)
            return preamble
        case .complete, .invalid:
            report(isTrusted ? .invalidProxyHeader : .untrustedProxy)
            stream.close()
            return nil
        }
    }

    /// The rest of the request is read and discarded until the client closes, or until the deadline. Closing earlier would
    /// reset the connection, and the client could lose the response.
    private func refusePlainHTTP() {
        isRefused = true
        report(.notTLS, detail: "the client sent plain HTTP")
        socket.onBytes = { _ in }
        socket.onEnd = { [stream] in stream.close() }
        let response: [UInt8] = PlainHTTPRefusal.response
        socket.write(response.span)
        socket.shutdownWrite()
    }

    private func failed(_ error: TLSError) {
        guard let firstByte, !isRefused else { return }
        // A member that searches for another one also dials addresses of this member, and then rejects its key.
        if HandshakeFailure.Cause(error) == .serverCertificate, stream.protocolOfFailedHandshake ?? "http/1.1" != "http/1.1" { return }
        report(firstByte == Self.handshakeRecord ? HandshakeFailure.Cause(error) : .notTLS, detail: "\(error)")
    }

    private func report(_ cause: HandshakeFailure.Cause, detail: String? = nil) {
        owner.onHandshakeFailure?(HandshakeFailure(cause: cause, client: clientAddress, detail: detail))
    }

    func abort() {
        stream.close()
    }

    /// The connection has a new holder before this one lets go of it, so that a stopping owner never counts it as gone.
    private func completed() {
        stream.onHandshake = nil
        stream.onClose = nil
        switch stream.negotiatedProtocol {
        case nil, "http/1.1":
            let chain = stream.peerCertificates
            owner.serve(stream, .tls(clientCertificate: chain.first), from: clientAddress, intermediates: Array(chain.dropFirst()))
        default:
            // The only other protocol that the context agrees to is the peers'.
            handOver()
        }
        owner.forget(self)
    }

    private func handOver() {
        guard let onPeer = owner.onPeer, let detached = try? stream.detach() else { return stream.close() }
        onPeer(detached)
    }
}
