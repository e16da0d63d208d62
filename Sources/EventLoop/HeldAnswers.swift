/// Batches the short responses of one loop, and writes them back to back after the loop has read all available input.
///
/// A client with many connections, such as a proxy, then wakes up once for many responses. Without batching, nearly
/// every response would wake it, which costs as much as the rest of a verification.
final class HeldAnswers {
    /// Larger batches bring no further benefit.
    static let countMax = 16
    /// A larger response is written immediately.
    static let answerBytesMax = 4_096
    /// No read starts while a response has waited longer than this. It is a small part of the time that the freshness
    /// bound allows for responding.
    static let waitMax: Duration = .milliseconds(1)

    private var bytes: [UInt8] = []
    /// Contains at most one response per stream.
    private var answers: [(stream: ByteStream, range: Range<Int>)] = []
    /// When the first response of the batch was held. Nil if the batch is empty.
    private var oldest: MonotonicInstant?

    /// Adds a response to the batch, and sends the batch if it is full.
    func hold(_ answer: borrowing Span<UInt8>, of stream: ByteStream) {
        let start = bytes.count
        unsafe answer.withUnsafeBufferPointer { unsafe bytes.append(contentsOf: $0) }
        answers.append((stream, start..<bytes.count))
        stream.hasHeldAnswer = true
        if oldest == nil { oldest = .now() }
        if answers.count == Self.countMax { send() }
    }

    func sendIfDue(at now: @autoclosure () -> MonotonicInstant) {
        if let oldest, now() - oldest > Self.waitMax { send() }
    }

    /// Invokes no callbacks. A failed write is reported later.
    func send() {
        guard oldest != nil else { return }
        oldest = nil
        for (stream, _) in answers { stream.hasHeldAnswer = false }
        for (stream, range) in answers { stream.writeAtOnce(bytes.span.extracting(range)) }
        answers.removeAll(keepingCapacity: true)
        bytes.removeAll(keepingCapacity: true)
    }
}

extension EventLoop {
    /// Call this before potentially slow work inside a stream's `onBytes` callback, so that the held responses do not
    /// wait for it.
    package func sendHeldAnswers() {
        preconditionOnLoop()
        heldAnswers.send()
    }
}
