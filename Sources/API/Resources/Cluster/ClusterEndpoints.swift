import Cluster
import HTTP
import HTTPTypes
import HashTreeCollections
import JOSE
import TrustStore

enum ClusterEndpoints {
    static let all: [Endpoint] = [
        .get("/1.0/cluster", EndpointDocument(
            id: "getCluster", tag: .cluster, result: schema,
            summary: "Report whether this server is clustered (always true)")) {
            (exchange) throws(Problem) in
            let configuration: JSON = .array([])
            return Answer.sync(
                .object([
                    "server_name": .string(exchange.member.name), "enabled": true, "member_config": configuration,
                ])
            ).with(.eTag, EntityTag.of(configuration))
        },
        .post("/1.0/cluster/members", joinTokenDocument, reading: JoinTokenRequest.init) {
            (exchange, request) async throws(Problem) in
            let grant = try await MemberAdmission(exchange: exchange).createJoinToken(for: request.serverName, request.admission)
            let operation = TokenOperation(grant, location: exchange.member.name)
            return .operation(operation.json, at: operation.url)
        },
        .getWaiting("/1.0/cluster/status", EndpointDocument(
            id: "getClusterStatus", tag: .cluster, result: ClusterStatus.schema,
            summary: "Get the status of the Raft log and of every member, as this member sees it")) {
            (exchange) async throws(Problem) in
            exchange.markingAge(.sync((await exchange.member.status()).json))
        },
        .post("/1.0/cluster/leader", leaderDocument, reading: LeaderRequest.init) {
            (exchange, request) async throws(Problem) in
            do throws(TransferError) {
                return .sync(["leader": .string(try await exchange.member.transferLeadership(to: request.member))])
            } catch {
                throw Problem(error)
            }
        },
        .post("/1.0/cluster/heal", healDocument, reading: HealRequest.init) {
            (exchange, _) async throws(Problem) in
            do throws(HealError) {
                try await exchange.member.heal()
            } catch {
                throw Problem(error)
            }
            return .sync(.object([:]))
        },
        .postJSON("/1.0/cluster/join", joinDocument, parsing: JoinRequest.init(json:)) {
            (exchange, request) async throws(Problem) in
            try exchange.limitStrangers()
            return .sync(try await MemberAdmission(exchange: exchange).redeem(request))
        },
    ]

    private static let schema: Schema = .component(
        "Cluster", "The clustering state, as in Incus.",
        [
            .required("server_name", .string), .required("enabled", .boolean),
            .required("member_config", .array(.anyObject)),
        ])

    private static let leaderSchema: Schema = .component(
        "Leader", "The leader after a transfer.",
        [
            .required("leader", .string),
        ])

    /// The JSON of a `JoinResponse`.
    private static let joinSchema: Schema = .component(
        "JoinResult", "What a new member needs to start. Internal to Credence.",
        [
            .required("cluster_id", .string), .required("certificate", .string), .required("ca_certificate", .string),
            .required("data_key", .nullable(.string)),
            .required("members", .array(.anyObject)),
        ])

    private static let joinTokenDocument = EndpointDocument(
        id: "createJoinToken", tag: .members, result: TokenOperation.schema,
        summary: "Create a join token for a new member. The result is an operation of class token",
        body: [
            .required("server_name", .string, "Name of the new member."),
            .optional("verifier", .boolean, "If true, the new member is a verifier: it only verifies tokens, receives no cluster secrets and cannot make changes."),
            .optional("replicas", .integer, "Number of machines that may join with this token, 1 to \(StateLimits.membersMax). They join as non-voting replicas named server_name-ID."),
        ],
        unknownMembers: .ignored, statuses: [202])

    private static let leaderDocument = EndpointDocument(
        id: "transferLeadership", tag: .cluster, result: leaderSchema,
        summary: "Transfer leadership, and respond once the new leader is known",
        body: [.optional("member", .string, "Name of the voter to transfer to. Default: the most up-to-date voter.")],
        statuses: [200, 404, 409, 503])

    private static let healDocument = EndpointDocument(
        id: "healMember", tag: .cluster, result: .empty,
        summary: "Replace this member's Raft log and state with a snapshot from the leader",
        body: [], statuses: [200, 409, 503])

    private static let joinDocument = EndpointDocument(
        id: "joinCluster", tag: .cluster, result: joinSchema,
        summary: "Redeem a join token (used internally by joining members). The token's secret in the body authenticates the request",
        body: [], statuses: [200, 403, 429])
}

extension EndpointDocument.Parameter {
    static let recursion = Self(name: "recursion", schema: .values(["0", "1"]), summary: "Set to 1 to return objects instead of URLs.")
}

struct LeaderRequest {
    let member: String?

    init(_ reader: inout JSONObjectReader) throws(JSONFieldError) {
        member = try reader.optionalString("member")
    }
}

struct HealRequest {
    init(_ reader: inout JSONObjectReader) throws(JSONFieldError) {}
}

struct JoinTokenRequest {
    let serverName: String
    let admission: Admission

    init(_ reader: inout JSONObjectReader) throws(JSONFieldError) {
        serverName = try reader.string("server_name", min: 1)
        admission = Admission(
            isForVerifiers: try reader.optionalBool("verifier") ?? false,
            replicas: try reader.optionalInteger("replicas", in: Admission.replicasRange))
    }
}

/// Creates and redeems join tokens.
private struct MemberAdmission {
    let exchange: Exchange

    func createJoinToken(for name: String, _ admission: Admission) async throws(Problem) -> JoinTokenGrant {
        // Apply checks these again; here they answer at once, and on a member without a leader too.
        guard MemberName.isValid(name) else {
            throw .badRequest(
                "Invalid cluster member name: it must be 1 to \(MemberName.lengthMax) visible ASCII characters, start "
                    + "and end with a letter or digit, and contain none of $ ? & + \" ' ` * /")
        }
        if exchange.state.member(named: name) != nil {
            throw .conflict("The cluster already has a member with name: \(name)")
        }
        let requestID = try exchange.requestID
        do throws(ProposeError) {
            return try await exchange.member.createJoinToken(for: name, admitting: admission, by: exchange.actor, requestID: requestID)
        } catch {
            throw Problem(error)
        }
    }

    func redeem(_ request: JoinRequest) async throws(Problem) -> JSON {
        do throws(ProposeError) {
            let address = exchange.request.connection.peerText
            return try await exchange.member.redeemJoinToken(request, from: address).json
        } catch {
            throw Problem(error)
        }
    }
}
