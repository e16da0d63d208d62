/// Short answers of one loop, which go to the kernel one right after the other when the loop has read what there is.
///
/// Whoever asks over many connections, as a proxy does, is then woken once for many answers. Written as they are made,
/// nearly each would wake him, which costs as much as all the rest of a verification.
final class HeldAnswers {
    /// More at a time gain nothing.
    static let countMax = 16
    static let answerBytesMax = 4_096
    /// No read is begun while an answer has waited for longer. A small part of the time that freshness allows for
    /// answering.
    static let waitMax: Duration = .milliseconds(1)

    private var bytes: [UInt8] = []
    /// One at most for each stream.
    private var answers: [(stream: ByteStream, range: Range<Int>)] = []
    private var oldest: MonotonicInstant?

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

    /// Calls nobody back: a write that fails is reported later.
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
    /// Before work inside `onBytes` that may take long.
    package func sendHeldAnswers() {
        preconditionOnLoop()
        heldAnswers.send()
    }
}
