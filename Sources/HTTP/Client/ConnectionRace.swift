internal import EventLoop

/// Connects to the first of a host's addresses that accepts ("Happy Eyeballs", RFC 8305). Confined to its loop.
final class ConnectionRace {
    /// How long an attempt runs before the next one starts (RFC 8305 §5).
    static let attemptDelay: Duration = .milliseconds(250)

    private let loop: EventLoop
    private let timeout: Duration
    private let timer: LoopTimer
    private var untried: ArraySlice<SocketAddress>
    private var attempts: [ByteStream] = []
    private var failureCount = 0
    /// Nil once the race has ended or was cancelled.
    private var completion: ((Result<ByteStream, EventLoopError>) -> Void)?

    /// - Parameters:
    ///   - addresses: at least one, in order of preference.
    ///   - timeout: for each attempt.
    ///   - completion: receives the connection, or the error of the attempt that failed last. It is not called after `cancel`.
    init(
        _ addresses: [SocketAddress], on loop: EventLoop, timeout: Duration,
        completion: @escaping (Result<ByteStream, EventLoopError>) -> Void
    ) {
        self.loop = loop
        self.timeout = timeout
        self.completion = completion
        timer = LoopTimer(on: loop)
        untried = Self.interleaved(addresses)[...]
        startNextAttempt()
    }

    /// Alternates between IPv6 and IPv4, starting with the family of the first address (RFC 8305 §4).
    static func interleaved(_ addresses: [SocketAddress]) -> [SocketAddress] {
        func isIPv6(_ address: SocketAddress?) -> Bool { if case .ipv6? = address { true } else { false } }
        let preferred = addresses.filter { isIPv6($0) == isIPv6(addresses.first) }
        let other = addresses.filter { isIPv6($0) != isIPv6(addresses.first) }
        let pairCount = min(preferred.count, other.count)
        var result: [SocketAddress] = zip(preferred, other).flatMap { [$0, $1] }
        result += preferred.dropFirst(pairCount)
        result += other.dropFirst(pairCount)
        return result
    }

    func cancel() { stop(keeping: nil) }

    private func startNextAttempt() {
        guard let address = untried.popFirst() else { return }
        attempts.append(ByteStream.connect(to: address, on: loop, timeout: timeout) { [self] in attemptEnded($0) })
        if !untried.isEmpty { timer.schedule(after: Self.attemptDelay) { [weak self] in self?.startNextAttempt() } }
    }

    private func attemptEnded(_ result: Result<ByteStream, EventLoopError>) {
        guard let completion else { return }
        // A success or a stopped loop ends the race. Any other failure ends it only if no attempt remains.
        if case .failure(let error) = result, error != .loopEnded {
            failureCount += 1
            let haveAllFailed: Bool = untried.isEmpty && failureCount == attempts.count
            guard haveAllFailed else { return startNextAttempt() }
        }
        stop(keeping: try? result.get())
        completion(result)
    }

    private func stop(keeping winner: ByteStream?) {
        completion = nil
        untried = []
        timer.cancel()
        for attempt in attempts where attempt !== winner { attempt.close() }
        attempts = []
    }
}
