import Bodies
import Cluster
import Crypto
import HashTreeCollections
import Intake
import JOSE
import TrustStore

/// Operations of class `token`: the join tokens and certificate add tokens that can still be redeemed. They are replicated,
/// so the list is the same on every member.
enum OperationEndpoints {
    static let all: [Endpoint] = [
        .get(
            "/1.0/operations",
            EndpointDocument(
                id: "listOperations", tag: .operations, access: .admin, role: .certificates, result: OperationsByStatusFields.schema,
                summary: "List join tokens and enrollment tokens, grouped by status", query: [.recursion],
        exceptions: [.filterExpression: "Incus clients send their own expressions, and filter the result again.", .paging: "The result is an object, as in Incus."])
        ) { (exchange) throws(Problem) in
            let operations = OperationLookup(exchange: exchange).tokenOperations
            // An object even when empty: the client of LXD takes an array for an error.
            if operations.isEmpty { return .sync(.object([:])) }
            let isRecursive = try exchange.isRecursive
            return .sync(Body<OperationsByStatusFields> { $0.running = .array(operations.map { isRecursive ? $0.json : .string($0.url) }) }.json)
        },
        .get("/1.0/operations/{id}", EndpointDocument(
            id: "getOperation", tag: .operations, access: .admin, role: .certificates, result: OperationFields.schema,
            summary: "Get a join token or enrollment token")) {
            (exchange) throws(Problem) in
            .sync(try operation(exchange).json)
        },
        .delete("/1.0/operations/{id}", EndpointDocument(
            id: "deleteOperation", tag: .operations, access: .admin, role: .certificates, result: .empty,
            summary: "Revoke a join token or enrollment token that has not been redeemed",
        exceptions: [.ifMatch: "A join token or an enrollment token never changes."])) {
            (exchange) async throws(Problem) in
            let operation = try operation(exchange)
            let removal: any Change =
                switch operation.kind {
                case .join: RemoveJoinToken(id: operation.id)
                case .add: RemoveAddToken(id: operation.id)
                }
            _ = try await RoleAccess(exchange: exchange).acting(.certificates, making: [removal]).propose(removal)
            return .sync(.object([:]))
        },
    ]

    private static func operation(_ exchange: Exchange) throws(Problem) -> TokenOperation {
        guard let found = OperationLookup(exchange: exchange).tokenOperations.first(where: { $0.id == exchange.parameter("id") }) else {
            throw .notFound("Operation not found")
        }
        return found
    }
}

/// Lists the join and enrollment tokens as Incus operations.
private struct OperationLookup {
    let exchange: Exchange

    var tokenOperations: [TokenOperation] {
        let now = exchange.member.time.roughSeconds
        let addresses = JoinToken.fitting(exchange.state.joinAddresses)
        let visible = RoleAccess(exchange: exchange).visibleRoles(.certificates, unless: .admin)
        let joins = exchange.state.joinTokens.values.filter { $0.expiresAt > now && visible.includes(nil) }
            .map { TokenOperation($0, secret: exchange.member.secret(of: $0), addresses: addresses, in: exchange.state, location: exchange.member.name) }
        let adds = exchange.state.addTokens.values.filter { !$0.isExpired(at: now) && visible.includes($0.roleID) }
            .map { TokenOperation($0, secret: exchange.member.secret(of: $0), addresses: addresses, in: exchange.state, location: exchange.member.name) }
        return (joins + adds).sorted { ($0.createdAt, $0.id) < ($1.createdAt, $1.id) }
    }
}
