/// The requests of an import that are in flight, and the results of those that have ended.
struct PendingBatches<Response: Sendable> {
    private typealias Outcome = Result<Response, CommandFailure>

    private struct Batch {
        let keyCount: Int
        let send: @Sendable () async -> Outcome
        let firstAttempt: Task<Outcome, Never>
        var hasOverlapped: Bool = false
    }

    private var batches: [Batch] = []
    /// True once a request has been repeated. No later request overlaps another.
    private(set) var hasRepeated: Bool = false
    /// In the order of the requests.
    private(set) var responses: [Response] = []
    /// The number of keys in the successful requests.
    private(set) var doneCount: Int = 0
    /// The error of the first request that has failed.
    private(set) var failure: CommandFailure?

    mutating func start(keyCount: Int, _ send: @escaping @Sendable () async throws(CommandFailure) -> Response) {
        let attempt: @Sendable () async -> Outcome = {
            do throws(CommandFailure) { return .success(try await send()) } catch { return .failure(error) }
        }
        batches.append(Batch(keyCount: keyCount, send: attempt, firstAttempt: Task { await attempt() }))
        guard batches.count > 1 else { return }
        for index in batches.indices { batches[index].hasOverlapped = true }
    }

    /// Waits until the next request may be sent. The member then checks that batch while it stores the previous one.
    ///
    /// Nothing overlaps the first request, so that nothing is imported if it fails. The last one overlaps nothing,
    /// because its response confirms that all keys are in effect everywhere.
    mutating func waitForTurn(isIndependent: Bool, isLast: Bool) async {
        let hasFirstSucceeded: Bool = !responses.isEmpty
        await wait(leaving: isIndependent && hasFirstSucceeded && !hasRepeated && !isLast ? 1 : 0)
    }

    /// Waits until at most `count` requests are in flight. After a failure, it waits for all, so that `doneCount` is final.
    mutating func wait(leaving count: Int) async {
        while batches.count > (failure == nil ? count : 0) {
            let batch: Batch = batches.removeFirst()
            switch await outcome(of: batch) {
            case .success(let response):
                responses.append(response)
                doneCount += batch.keyCount
            case .failure(let error):
                failure = failure ?? error
            }
        }
    }

    /// A proxy may allow a client only one request at a time, so a request that has overlapped gets a second attempt alone.
    private mutating func outcome(of batch: Batch) async -> Outcome {
        let first: Outcome = await batch.firstAttempt.value
        guard case .failure = first, batch.hasOverlapped, failure == nil else { return first }
        hasRepeated = true
        for other in batches { _ = await other.firstAttempt.value }
        return await batch.send()
    }
}
