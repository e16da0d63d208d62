import HTTP
import Tokens

/// The parsed queries of one loop's latest forward auth requests. A proxy sends the same few with every request.
struct RecentQueries {
    /// The result depends only on the query's bytes.
    final class Query: Sendable {
        fileprivate let bytes: [UInt8]
        let parameters: QueryParameters
        let question: ForwardAuth.Question

        fileprivate init(_ head: HTTPHead, bytes: [UInt8]) throws(Problem) {
            self.bytes = bytes
            parameters = try QueryParameters(head)
            try parameters.requireOnly(ForwardAuth.parameters)
            let expectation = Expectation.ofService(
                scope: try parameters.value("scope"), audience: try parameters.value("audience"),
                project: try parameters.value("project"))
            question = ForwardAuth.Question(
                expectation: expectation, claims: try RequestedClaims(try parameters.value("claims")),
                places: try CredentialPlaces(try parameters.value("from")))
        }
    }

    /// Any other query is parsed again, and replaces the oldest one.
    static let countMax: Int = 16

    private var queries: [Query] = []

    mutating func query(of head: HTTPHead) throws(Problem) -> Query {
        let range: Range<Int> = head.queryRange ?? 0..<0
        if let known: Query = queries.first(where: { head.hasBytes($0.bytes, at: range) }) { return known }
        let query = try Query(head, bytes: Array(head.bytes[range]))
        if queries.count == Self.countMax { queries.removeFirst() }
        queries.append(query)
        return query
    }
}
