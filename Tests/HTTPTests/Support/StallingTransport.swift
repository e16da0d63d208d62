import EventLoop

/// A transport without a socket, whose client can stop reading. Confined to its loop.
///
/// Before `stall()`, every write is taken immediately. After it, every write stays queued.
final class StallingTransport: Transport {
    let loop: EventLoop
    var onBytes: ((borrowing Span<UInt8>) -> Void)?
    var onEnd: (() -> Void)?
    var onDrain: (() -> Void)?
    var onClose: (((any Error)?) -> Void)?
    private(set) var isOpen: Bool = true
    private(set) var queuedBytes: Int = 0
    var writeQueueBytesMax: Int = .max
    var holdsAnswers: Bool = false
    let peerAddress: SocketAddress? = nil
    let peerCredentials: PeerCredentials? = nil
    private var isStalled: Bool = false

    init(loop: EventLoop) { self.loop = loop }

    // MARK: - Called by the test

    /// Passes bytes from the client to the server.
    func deliver(_ bytes: [UInt8]) { onBytes?(bytes.span) }

    func stall() { isStalled = true }

    /// Closes the transport, reports that to the server, and drops the callbacks.
    func finishClosing() {
        close()
        onClose?(nil)
        onBytes = nil
        onEnd = nil
        onDrain = nil
        onClose = nil
    }

    // MARK: - Called by the server

    func write(_ bytes: borrowing Span<UInt8>) {
        if isOpen, isStalled { queuedBytes += bytes.count }
    }

    func pauseReading() {}
    func resumeReading() {}
    func shutdownWrite() {}
    func close() { isOpen = false }
    func closeAfterFlush() { close() }
}
