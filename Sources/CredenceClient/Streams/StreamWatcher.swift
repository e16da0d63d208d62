import Synchronization

#if canImport(FoundationEssentials)
    import FoundationEssentials
#else
    import Foundation
#endif

/// Keeps the tokens of open streams verified. Each query has one task that renews the acceptance for all its streams.
final class StreamWatcher: Sendable, CustomReflectable {
    /// Asks for an acceptance that is still valid after `validBeyond`, and gives up at `deadline`.
    typealias Check = @Sendable (_ validBeyond: Duration, _ deadline: Duration?) async throws -> Decision

    static let checkInterval: Duration = .seconds(1)
    /// With less time left, a check would time out on healthy members. The acceptance lapses instead.
    static let remainingMin: Duration = .milliseconds(300)
    /// A stream looks for a member whose acceptance leaves at least this much time for the first renewal.
    static let firstValidityMin: Duration = .milliseconds(500)
    /// A partitioned member keeps accepting, but its acceptances all end at the same time, apart from this jitter. If a
    /// renewal extends the acceptance by no more than this, the other members are asked too.
    static let progressMin: Duration = .milliseconds(50)

    /// The open streams of one query, and the acceptance that they rely on.
    private struct Watch {
        /// Tells this watch from a later one for the same query, which an old renewal task must not change.
        let id: UUID
        /// The token's expiry, or nil if it has none.
        let expiresAt: Date?
        /// The end of the acceptance on the clock of `timing`. The streams end then, unless a renewal extends it.
        var validUntil: Duration
        /// Why the latest renewal failed, for the error that ends the streams. Nil after a success.
        var lastFailure: String?
        /// Yielding an error to a continuation ends that stream.
        var streams: [UUID: AsyncStream<any Error>.Continuation] = [:]
        var renewal: Task<Void, Never>?
    }

    /// What an update does to a watch.
    private enum Verdict {
        case keep
        /// The watch is removed, and each of its streams ends with the error.
        case end(any Error)
    }

    private let timing: any Timing
    private let watches = Mutex<[VerificationQuery: Watch]>([:])

    init(timing: any Timing) { self.timing = timing }

    /// Hides the watched tokens from `dump`.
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
            if watch.renewal == nil {
                // The task belongs to no stream. It is cancelled when the last stream ends.
                watch.renewal = Task { [id = watch.id] in await self.renew(query, id, check: check) }
            }
            watches[query] = watch
        }
        defer { remove(stream, from: query) }
        // The child task that finishes first decides the result, and the other one is cancelled.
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
            guard watches[query]?.streams.isEmpty == true else { return nil }
            return watches.removeValue(forKey: query)
        }
        unused?.renewal?.cancel()
    }

    /// Renews the acceptance until the watch has ended.
    private func renew(_ query: VerificationQuery, _ id: UUID, check: @escaping Check) async {
        while let end = endIfLapsed(query, id) {
            try? await timing.pause(for: Self.pauseBeforeCheck(remaining: end - timing.now))
            guard let validUntil = endIfLapsed(query, id) else { return }
            do {
                let decision: Decision = try await checkAgain(query, id, before: validUntil, check: check)
                if case .rejected(let rejection) = decision.verification {
                    update(query, id) { _ in .end(rejection) }
                    return
                }
                update(query, id) { watch in
                    watch.validUntil = max(watch.validUntil, decision.validUntil)
                    watch.lastFailure = nil
                    return .keep
                }
            } catch {
                update(query, id) { watch in
                    if let error = error as? CredenceError { watch.lastFailure = error.message }
                    return .keep
                }
            }
        }
    }

    /// Checks become more frequent as the end approaches, so that a stream survives an election.
    private static func pauseBeforeCheck(remaining: Duration) -> Duration {
        guard remaining >= remainingMin else { return max(remaining, .zero) }
        return min(remaining / 3, checkInterval)
    }

    private func checkAgain(
        _ query: VerificationQuery, _ id: UUID, before validUntil: Duration, check: @escaping Check
    ) async throws -> Decision {
        try await timing.run(within: validUntil - timing.now) {
            // The streams end on time even if the transport is slow to return.
            try await withTaskCancellationHandler {
                try await check(validUntil + Self.progressMin, validUntil)
            } onCancel: {
                _ = self.endIfLapsed(query, id)
            }
        }
    }

    /// Ends the watch if its acceptance has lapsed.
    ///
    /// - Returns: The end of the acceptance, or nil if the watch has ended.
    private func endIfLapsed(_ query: VerificationQuery, _ id: UUID) -> Duration? {
        let now: Duration = timing.now
        return update(query, id) { watch in
            if now < watch.validUntil { return .keep }
            return .end(Self.lapse(expiresAt: watch.expiresAt, cause: watch.lastFailure))
        }
    }

    /// Changes a watch that has not ended.
    ///
    /// - Returns: The end of the acceptance, or nil if the watch has ended.
    @discardableResult
    private func update(_ query: VerificationQuery, _ id: UUID, _ change: (inout Watch) -> Verdict) -> Duration? {
        let updated: (watch: Watch, verdict: Verdict)? = watches.withLock { watches in
            guard var watch = watches[query], watch.id == id else { return nil }
            let verdict: Verdict = change(&watch)
            switch verdict {
            case .keep: watches[query] = watch
            case .end: watches[query] = nil
            }
            return (watch, verdict)
        }
        guard let (watch, verdict) = updated else { return nil }
        switch verdict {
        case .keep:
            return watch.validUntil
        case .end(let error):
            for stream in watch.streams.values { stream.yield(error) }
            return nil
        }
    }

    /// An acceptance also ends at the token's expiry. The wall clock only selects the error.
    private static func lapse(expiresAt: Date?, cause: String?) -> any Error {
        if let expiresAt, expiresAt.timeIntervalSince(Date()) < 1 { return CredenceClient.Rejection(.expired) }
        return CredenceError(
            .unavailable, "no up-to-date member confirmed the token in time" + (cause.map { ": \($0)" } ?? ""))
    }
}
