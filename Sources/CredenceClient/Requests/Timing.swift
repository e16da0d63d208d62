/// The client's only access to time. Tests replace it with a simulated clock.
protocol Timing: Sendable {
    /// The time since an arbitrary start. It keeps advancing while the system is suspended.
    var now: Duration { get }

    func pause(for duration: Duration) async throws

    /// Cancels the operation and throws `TimedOut` if the operation does not finish within the limit.
    func run<Value: Sendable>(
        within limit: Duration, _ operation: @escaping @Sendable () async throws -> Value
    ) async throws -> Value
}

struct TimedOut: Error, CustomStringConvertible {
    var description: String { "timed out" }
}

struct SystemTiming: Timing {
    private let start: ContinuousClock.Instant = .now

    var now: Duration { start.duration(to: .now) }

    func pause(for duration: Duration) async throws {
        try await ContinuousClock().sleep(until: .now + duration)
    }

    func run<Value: Sendable>(
        within limit: Duration, _ operation: @escaping @Sendable () async throws -> Value
    ) async throws -> Value {
        try await withThrowingTaskGroup(of: Value.self) { group in
            group.addTask { try await operation() }
            group.addTask {
                try await pause(for: limit)
                throw TimedOut()
            }
            defer { group.cancelAll() }
            guard let value = try await group.next() else { throw CancellationError() }
            return value
        }
    }
}
