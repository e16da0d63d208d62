import Bodies
import Cluster
import HTTP
import HTTPTypes
import HashTreeCollections
import JOSE
import TrustStore

enum ClusterEndpoints {
    static let all: [Endpoint] = [
        .get("/1.0/cluster", EndpointDocument(
            id: "getCluster", tag: .cluster, access: .scopeOrRestricted(.read), result: ClusterFields.schema,
            summary: "Report whether this server is clustered (always true)")) {
            (exchange) throws(Problem) in
            let cluster = Body<ClusterFields> { ($0.serverName, $0.enabled, $0.memberConfig) = (exchange.member.name, true, []) }
            return Answer.sync(cluster.json).with(.eTag, EntityTag.of(JSON.array([])))
        },
        .post("/1.0/cluster/members", joinTokenDocument, reading: JoinTokenRequestFields.self) {
            (exchange, request) async throws in
            let admission = Admission(isForVerifiers: request.verifier ?? false, replicas: request.replicas, isEphemeral: request.ephemeral ?? false)
            let grant = try await MemberAdmission(exchange: exchange).createJoinToken(for: request.serverName, admission)
            let operation = TokenOperation(grant, location: exchange.member.name)
            return Answer.operation(operation.json, at: operation.url).noting(Notice.administratorMember, if: !admission.isForVerifiers)
        },
        .getWaiting("/1.0/cluster/status", EndpointDocument(
            id: "getClusterStatus", tag: .cluster, access: .read, availability: [.whileJoining, .whenStale, .onVerifierSocket], result: ClusterStatusFields.schema,
            summary: "Get the status of the Raft log and of every member, as this member sees it")) {
            (exchange) async throws(Problem) in
            var status: JSONObject = await exchange.member.status().json(haltCause: exchange.member.haltCause).objectValue ?? [:]
            status[ClusterStatusFields().storedTokens.name] = .integer(Int64(exchange.state.namedTokens.count))
            if exchange.member.isTestCopy { status[ClusterStatusFields().testCopy.name] = true }
            return exchange.markingAge(.sync(.object(status)))
        },
        .post("/1.0/cluster/leader", leaderDocument, reading: LeaderRequestFields.self) {
            (exchange, request) async throws in
            let leader = try await exchange.member.transferLeadership(to: request.member)
            return .sync(Body<LeaderFields> { $0.leader = leader }.json)
        },
        .post("/1.0/cluster/heal", healDocument, reading: NoFields.self) {
            (exchange, _) async throws in
            try await exchange.member.heal()
            return .sync(.object([:]))
        },
        MembershipEndpoint.endpoint,
        .postJSON("/1.0/cluster/join", joinDocument, parsing: JoinRequest.init(json:)) {
            (exchange, request) async throws in
            try exchange.limitStrangers()
            return .sync(try await MemberAdmission(exchange: exchange).redeem(request))
        },
    ]

    private static let joinTokenDocument = EndpointDocument(
        id: "createJoinToken", tag: .members, access: .admin, result: OperationFields.schema,
        summary: "Create a join token for a new member. The result is an operation of class token",
        unknownMembers: .ignored, statuses: [202],
        exceptions: [.effect: "It takes no access away."])

    private static let leaderDocument = EndpointDocument(
        id: "transferLeadership", tag: .cluster, access: .admin, result: LeaderFields.schema,
        summary: "Transfer leadership, and respond once the new leader is known",
        statuses: [200, 404, 409, 503],
        exceptions: [.effect: "It changes no credential.", .retry: "It is not a change in the log. Name the new leader to make a retry safe."])

    private static let healDocument = EndpointDocument(
        id: "healMember", tag: .cluster, access: .admin, availability: [.whileJoining, .onVerifierSocket], result: .empty,
        summary: "Replace this member's Raft log and state with a snapshot from the leader",
        body: [], statuses: [200, 409, 503],
        exceptions: [.effect: "It changes no credential.", .retry: "It is not a change in the log, and is safe to repeat."])

    private static let joinDocument = EndpointDocument(
        id: "joinCluster", tag: .cluster, access: .proof(.joinToken), result: JoinResultFields.schema,
        summary: "Redeem a join token (used internally by joining members). The token's secret in the body authenticates the request",
        body: [], statuses: [200, 403, 429],
        exceptions: [.effect: "It takes no access away.", .retry: "The key of the joining member identifies a retry."])
}

extension EndpointDocument.Parameter {
    static let recursion = Self(name: "recursion", schema: .values(["0", "1"]), summary: "Set to 1 to return objects instead of URLs.")
}

/// Creates and redeems join tokens.
private struct MemberAdmission {
    let exchange: Exchange

    func createJoinToken(for name: String, _ admission: Admission) async throws -> JoinTokenGrant {
        // Apply checks these again; here they answer at once, and on a member without a leader too.
        guard MemberName.isValid(name) else {
            throw Problem.badRequest(
                "Invalid cluster member name: it must be 1 to \(MemberName.lengthMax) visible ASCII characters, start "
                    + "and end with a letter or digit, and contain none of $ ? & + \" ' ` * /")
        }
        if exchange.state.member(named: name) != nil {
            throw Problem.conflict("The cluster already has a member with name: \(name)")
        }
        let requestID = try exchange.requestID
        return try await exchange.member.createJoinToken(for: name, admitting: admission, by: exchange.actor, requestID: requestID)
    }

    func redeem(_ request: JoinRequest) async throws -> JSON {
        let address = exchange.request.connection.peerText
        return try await exchange.member.redeemJoinToken(request, from: address).json
    }
}
