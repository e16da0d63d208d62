import Synchronization

#if canImport(FoundationEssentials)
    import FoundationEssentials
#else
    import Foundation
#endif

/// Keeps the tokens of open streams verified. Each query has one task that renews the acceptance for all its streams.
final class StreamWatcher: Sendable, CustomReflectable {
    /// Asks for an acceptance that is valid beyond the first time, and gives up at the second.
    typealias Check = @Sendable (Duration, Duration?) async throws -> Decision

    static let checkInterval: Duration = .seconds(1)
    /// With less time left, a check would time out on healthy members. The acceptance lapses instead.
    static let remainingMin: Duration = .milliseconds(300)
    /// A stream looks for a member whose acceptance leaves at least this much time for the first renewal.
    static let firstValidityMin: Duration = .milliseconds(500)
    /// A partitioned member keeps accepting, but its acceptances all end at the same time, apart from this jitter.
    static let progressMin: Duration = .milliseconds(50)

    private struct Watch {
        let id: UUID
        let expiresAt: Date?
        var validUntil: Duration
        var lastFailure: String?
        var streams: [UUID: AsyncStream<any Error>.Continuation] = [:]
        var renewal: Task<Void, Never>?
    }

    private let timing: any Timing
    private let watches = Mutex<[VerificationQuery: Watch]>([:])

    init(timing: any Timing) { self.timing = timing }

    var customMirror: Mirror { Mirror(self, children: []) }

    /// The number of open streams for each query that is being checked.
    var streamCounts: [Int] { watches.withLock { $0.values.map(\.streams.count) } }

    /// Each stream starts with its own check, so that a revoked token cannot open a new one.
    func run<Value: Sendable>(
        _ query: VerificationQuery, check: @escaping Check,
        _ body: @escaping @Sendable (CredenceClient.Caller) async throws -> Value
    ) async throws -> Value {
        let first: Decision = try await check(timing.now + Self.firstValidityMin, nil)
        let caller: CredenceClient.Caller
        switch first.verification {
        case .accepted(let accepted): caller = accepted
        case .rejected(let rejection): throw rejection
        }
        guard timing.now < first.validUntil else { throw Self.lapse(expiresAt: caller.expiresAt, cause: nil) }

        let stream = UUID()
        let (endings, continuation) = AsyncStream.makeStream(of: (any Error).self)
        watches.withLock { watches in
            var watch: Watch =
                watches[query] ?? Watch(id: UUID(), expiresAt: caller.expiresAt, validUntil: first.validUntil)
            watch.validUntil = max(watch.validUntil, first.validUntil)
            watch.streams[stream] = continuation
            // The task belongs to no stream. It is cancelled when the last stream ends.
            watch.renewal = watch.renewal ?? Task { [id = watch.id] in await self.renew(query, id, check: check) }
            watches[query] = watch
        }
        defer { remove(stream, from: query) }
        return try await withThrowingTaskGroup(of: Value.self) { group in
            group.addTask { try await body(caller) }
            group.addTask {
                for await error in endings { throw error }
                throw CancellationError()
            }
            defer { group.cancelAll() }
            guard let value = try await group.next() else { throw CancellationError() }
            return value
        }
    }

    private func remove(_ stream: UUID, from query: VerificationQuery) {
        let unused: Watch? = watches.withLock { watches in
            watches[query]?.streams[stream] = nil
            return watches[query]?.streams.isEmpty == true ? watches.removeValue(forKey: query) : nil
        }
        unused?.renewal?.cancel()
    }

    /// Checks more often as the end approaches, so that a stream survives an election.
    private func renew(_ query: VerificationQuery, _ id: UUID, check: @escaping Check) async {
        while let end = endIfLapsed(query, id) {
            let remaining: Duration = end - timing.now
            try? await timing.pause(
                for: remaining < Self.remainingMin ? max(remaining, .zero) : min(remaining / 3, Self.checkInterval))
            guard let validUntil = endIfLapsed(query, id) else { return }
            do {
                let decision: Decision = try await timing.run(within: validUntil - timing.now) {
                    // The streams end on time even if the transport is slow to return.
                    try await withTaskCancellationHandler {
                        try await check(validUntil + Self.progressMin, validUntil)
                    } onCancel: {
                        _ = self.endIfLapsed(query, id)
                    }
                }
                if case .rejected(let rejection) = decision.verification {
                    _ = update(query, id) { _ in rejection }
                    return
                }
                _ = update(query, id) { watch in
                    watch.validUntil = max(watch.validUntil, decision.validUntil)
                    watch.lastFailure = nil
                    return nil
                }
            } catch {
                _ = update(query, id) { watch in
                    watch.lastFailure = (error as? CredenceError)?.message ?? watch.lastFailure
                    return nil
                }
            }
        }
    }

    /// Returns the end of the acceptance, or nil if the watch has ended.
    private func endIfLapsed(_ query: VerificationQuery, _ id: UUID) -> Duration? {
        let now: Duration = timing.now
        return update(query, id) { watch in
            now < watch.validUntil ? nil : Self.lapse(expiresAt: watch.expiresAt, cause: watch.lastFailure)
        }
    }

    /// Changes a watch that has not ended. If `change` returns an error, the watch's streams end with it.
    ///
    /// - Returns: The end of the acceptance, or nil if the watch has ended.
    private func update(_ query: VerificationQuery, _ id: UUID, _ change: (inout Watch) -> (any Error)?) -> Duration? {
        let changed: (watch: Watch, error: (any Error)?)? = watches.withLock { watches in
            guard var watch = watches[query], watch.id == id else { return nil }
            let error: (any Error)? = change(&watch)
            watches[query] = error == nil ? watch : nil
            return (watch, error)
        }
        guard let changed, let error = changed.error else { return changed?.watch.validUntil }
        for stream in changed.watch.streams.values { stream.yield(error) }
        return nil
    }

    /// An acceptance also ends at the token's expiry. The wall clock only selects the error.
    private static func lapse(expiresAt: Date?, cause: String?) -> any Error {
        if let expiresAt, expiresAt.timeIntervalSince(Date()) < 1 { return CredenceClient.Rejection(.expired) }
        return CredenceError(
            .unavailable, "no up-to-date member confirmed the token in time" + (cause.map { ": \($0)" } ?? ""))
    }
}
