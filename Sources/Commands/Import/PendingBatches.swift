/// The requests of an import that are in flight, and the results of those that have ended.
struct PendingBatches<Response: Sendable> {
    private struct Batch {
        let keyCount: Int
        let result: Task<Result<Response, CommandFailure>, Never>
    }

    private var batches: [Batch] = []
    /// In the order of the requests.
    private(set) var responses: [Response] = []
    /// The number of keys in the successful requests.
    private(set) var doneCount: Int = 0
    /// The error of the first request that has failed.
    private(set) var failure: CommandFailure?

    mutating func start(keyCount: Int, _ send: @escaping @Sendable () async throws(CommandFailure) -> Response) {
        let result = Task<Result<Response, CommandFailure>, Never> {
            do throws(CommandFailure) { return .success(try await send()) } catch { return .failure(error) }
        }
        batches.append(Batch(keyCount: keyCount, result: result))
    }

    /// Waits until at most `count` requests are in flight. After a failure, it waits for all, so that `doneCount` is final.
    mutating func wait(leaving count: Int) async {
        while batches.count > (failure == nil ? count : 0) {
            let batch: Batch = batches.removeFirst()
            switch await batch.result.value {
            case .success(let response):
                responses.append(response)
                doneCount += batch.keyCount
            case .failure(let error):
                failure = failure ?? error
            }
        }
    }
}
