import HTTP
import HTTPTypes
import JOSE

extension Call {
    /// Runs the handler of a route. A retry does not fail because its own first attempt has changed or deleted the record.
    func run(_ handler: (Exchange) async throws(Problem) -> Answer, _ exchange: Exchange) async throws(Problem)
        -> Answer
    {
        do throws(Problem) {
            return try await handler(exchange)
        } catch {
            guard route.endpoint.isChange, route.endpoint.document.exceptions[.retry] == nil else { throw error }
            let isDeleted: Bool = route.endpoint.method == .delete && error.status == .notFound
            let isChanged: Bool = error.status == .preconditionFailed
            guard isDeleted || isChanged, try await exchange.earlierResult() != nil else { throw error }
            if isDeleted { return .sync(.object([:])) }
            // The log does not repeat the change of the first attempt, but returns its result.
            return try await handler(exchange.with(hasMetCondition: true))
        }
    }
}
