import Bodies
import Cluster
import HTTP
import HTTPTypes
import HashTreeCollections
import JOSE
import Raft
import TrustStore

/// The members of the cluster, as clients of Incus know them (docs/guides/compatible-apis.md).
enum MemberEndpoints {
    private static let path = "/1.0/cluster/members"

    static let all: [Endpoint] = [
        .getWaiting(path, listing) { (exchange) async throws(Problem) in
            let members = try Page.ofShort(MemberResource(exchange: exchange).membersByName, exchange.query, id: \.name)
            guard try exchange.isRecursive else {
                return .sync(.strings(members.map { "\(path)/\($0.name)" }))
            }
            let status = await exchange.member.status(), bound = exchange.state.settings.maxStalenessMilliseconds
            let statusByID = Dictionary(uniqueKeysWithValues: status.members.map { ($0.id, $0) })
            return .sync(.array(members.map { MemberDescription(record: $0, own: statusByID[$0.id], stalenessMax: bound).body.json }))
        },
        .getWaiting("\(path)/{name}", EndpointDocument(id: "getMember", tag: .members, access: .scopeOrRestricted(.read), result: MemberFields.schema, summary: "Get a member")) {
            (exchange) async throws(Problem) in
            let record = try MemberResource(exchange: exchange).memberOfPath()
            let own: MemberStatus? = await exchange.member.status().members.first { $0.id == record.id }
            let description = MemberDescription(record: record, own: own, stalenessMax: exchange.state.settings.maxStalenessMilliseconds)
            var body: Body<MemberFields> = description.body
            body.removalWarning = await RemovalWarning.text(for: record, on: exchange.member)
            return Answer.sync(body.json).with(.eTag, MemberResource(exchange: exchange).entityTag(of: record, isVoter: description.isVoter))
        },
        .put("\(path)/{name}", replacement, reading: MemberChangeFields.self) { (exchange, body) async throws(Problem) in
            guard body.roles != nil || body.role != nil, body.groups != nil else {
                throw .badRequest("PUT replaces the whole member and requires roles and groups; use PATCH to change individual fields")
            }
            return try await MemberResource(exchange: exchange).changeMember(body, isWhole: true)
        },
        .patch("\(path)/{name}", change, reading: MemberChangeFields.self) { (exchange, body) async throws(Problem) in
            try await MemberResource(exchange: exchange).changeMember(body, isWhole: false)
        },
        .post("\(path)/{name}", renaming, reading: MemberRenameFields.self) { (exchange, body) async throws(Problem) in
            let record = try MemberResource(exchange: exchange).memberOfPath()
            _ = try await exchange.propose(
                ChangeMember(record.id, expectedVersion: try await MemberResource(exchange: exchange).expectedVersion(of: record), name: body.serverName))
            return .created(.null, location: "\(path)/\(body.serverName)")
        },
        .delete("\(path)/{name}", removal) { (exchange) async throws in
            if let name = MemberResource(exchange: exchange).previousVerifierOfPath {
                _ = try await exchange.propose(RemovePreviousVerifier(named: name))
                return .sync(Body<MemberRemovalFields>().json)
            }
            let record = try MemberResource(exchange: exchange).memberOfPath()
            let version = try await MemberResource(exchange: exchange).expectedVersion(of: record)
            let requestID = try exchange.requestID
            var result = Body<MemberRemovalFields>()
            result.warning = await RemovalWarning.text(for: record, on: exchange.member)
            try await exchange.member.removeMember(record.id, expectedVersion: version, by: exchange.actor, requestID: requestID)
            return .sync(result.json)
        },
    ]

    private static let listing = EndpointDocument(
        id: "listMembers", tag: .members, access: .scopeOrRestricted(.read), availability: .onVerifierSocket, result: .array(.either([MemberFields.schema, .string])),
        summary: "List members, as URLs or objects", query: [.recursion] + EndpointDocument.Parameter.pageOfShortList,
        exceptions: [.filterExpression: "Incus clients send their own expressions, and filter the result again."])

    private static let replacement = EndpointDocument(
        id: "replaceMember", tag: .members, access: .admin, result: .empty,
        summary: "Replace a member's editable fields. role and addresses keep their values if omitted",
        unknownMembers: .ignored, statuses: [200, 404, 412])

    private static let change = EndpointDocument(
        id: "updateMember", tag: .members, access: .admin, result: .empty,
        summary: "Update the given fields of a member", unknownMembers: .ignored, statuses: [200, 404, 412])

    private static let renaming = EndpointDocument(
        id: "renameMember", tag: .members, access: .admin, result: .nullable(.empty),
        summary: "Rename a member", unknownMembers: .ignored,
        statuses: [201, 404, 409, 412],
        exceptions: [.effect: "It changes no credential."])

    private static let removal = EndpointDocument(
        id: "deleteMember", tag: .members, access: .admin, result: MemberRemovalFields.schema,
        summary: "Remove a member, even if it is offline or the leader. Responds once the member's key no longer grants any access. Fails if too few reachable voters would remain",
        statuses: [200, 404, 409, 412, 503])
}

/// Finds and changes the members that a request lists or names.
struct MemberResource {
    let exchange: Exchange

    var membersByName: [MemberRecord] {
        exchange.state.members.values.sorted { $0.name < $1.name }
    }

    /// The name in the path, if it belongs to a verifier that has not followed a restore or a recovery.
    fileprivate var previousVerifierOfPath: String? {
        let name = exchange.parameter("name")
        guard exchange.state.member(named: name) == nil else { return nil }
        return exchange.state.previousMembers.first { $0.name == name && $0.isOpen && $0.isPermanentVerifier }?.name
    }

    fileprivate func memberOfPath() throws(Problem) -> MemberRecord {
        guard let record = exchange.state.member(named: exchange.parameter("name")) else { throw .unknownMember }
        return record
    }

    /// What GET shows besides the record is whether the member votes, which changes without an entry for the record.
    fileprivate func entityTag(of record: MemberRecord, isVoter: Bool) -> String {
        "\"\(record.version.rawValue)-\(isVoter ? "voter" : "replica")\""
    }

    fileprivate func expectedVersion(of record: MemberRecord) async throws(Problem) -> LogIndex? {
        guard let given = exchange.ifMatch, given != "*" else { return nil }
        let now = entityTag(of: record, isVoter: await isVoter(record))
        func bare(_ tag: String) -> String { tag.filter { $0 != "\"" } }
        guard bare(given) == bare(now) else {
            throw Problem(.preconditionFailed, "ETag doesn't match: \(bare(now)) vs \(HeaderText.escaped(bare(given)))")
        }
        return record.version
    }

    private func isVoter(_ record: MemberRecord) async -> Bool {
        await exchange.member.status().members.first { $0.id == record.id }?.role == .voter
    }

    /// - Parameter isWhole: PUT, where what is absent becomes empty.
    fileprivate func changeMember(_ body: Body<MemberChangeFields>, isWhole: Bool) async throws(Problem) -> Answer {
        try body.checkRest()
        let record = try memberOfPath()
        let version = try await expectedVersion(of: record)
        let role = try body.wish(isVoter: await isVoter(record))
        if role == .replica, let obstacle = await exchange.member.obstacle(toDemoting: record.id) { throw .conflict(obstacle) }
        let change = ChangeMember(
            record.id, expectedVersion: version, addresses: body.addresses, role: role,
            // Who says in so many words what a member is to be wants it to stay.
            isLeaving: body.role != nil && record.isLeaving ? false : nil, summary: body.description ?? (isWhole ? "" : nil),
            failureDomain: body.failureDomain?.unlessEmpty ?? (isWhole ? MemberRecord.failureDomainDefault : nil))
        _ = try await exchange.propose(change)
        return .sync(.object([:]))
    }
}
