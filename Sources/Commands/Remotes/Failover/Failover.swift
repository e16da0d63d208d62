import Crypto
import HTTP
import HTTPTypes
import Notation

/// Sends one request to the members of a remote until one serves it. Each member gets at most one attempt.
struct Failover {
    typealias Exchange = @Sendable (ClientRequest, MemberEndpoint) async -> MemberResult

    struct Attempt {
        let address: String
        let result: MemberResult
    }

    private static let keyBytesCount: Int = 16

    /// Nil to take the members in their order, until one accepts a connection. That is for addresses that may belong to
    /// different clusters, and for a command that concerns one member.
    let search: MemberSearch?
    let session: MemberSession
    /// Whether the caller has already used a part of a response that breaks off.
    let isStream: Bool
    /// Called with each member before it gets the request.
    let willUse: (MemberSearch.Found) throws(CommandFailure) -> Void

    private(set) var attempts: [Attempt] = []
    /// The errors of the addresses that did not respond to a probe.
    private(set) var failures: [String: HTTPClientError] = [:]
    /// Set if only members of another cluster responded.
    private(set) var otherClusterAddress: String?

    mutating func send(_ request: ClientRequest, to members: [MemberEndpoint], by exchange: @escaping Exchange)
        async throws(CommandFailure)
    {
        let key: String = Hex.encode(SecureRandom.bytes(Self.keyBytesCount))
        var remaining: [MemberEndpoint] = session.ordered(members)
        var step: RetryRule.Step = .tryAnyMember
        var needsKey: Bool = false
        while let found: MemberSearch.Found = await next(among: remaining, for: step) {
            guard found.health.standing != .otherCluster else {
                otherClusterAddress = found.member.address
                return
            }
            remaining.removeAll { $0.address == found.member.address }
            let canHaveKey: Bool = found.health.honorsIdempotencyKey && RetryRule.takesIdempotencyKey(request)
            needsKey = needsKey || canHaveKey && !remaining.isEmpty
            let isRepeatable: Bool = search != nil && (request.method == .get || needsKey)
            let sent: ClientRequest = prepared(request, for: found.member, key: needsKey ? key : nil)

            try willUse(found)
            let watched: [MemberEndpoint] = isRepeatable && !isStream ? remaining : []
            let result: MemberResult = await attempt(sent, at: found.member, unlessSilentFor: watched, by: exchange)
            attempts.append(Attempt(address: found.member.address, result: result))
            session.note(result, of: request, at: found)
            if search == nil, case .failure(.tls) = result { return }
            let mayHaveStreamed: Bool = isStream && (try? result.get()) == nil
            step = RetryRule.step(after: result, isRepeatable: isRepeatable && !mayHaveStreamed)
            if step == .finish { return }
        }
    }

    private mutating func next(among members: [MemberEndpoint], for step: RetryRule.Step) async -> MemberSearch.Found? {
        guard let search else { return members.first.map { MemberSearch.Found(member: $0, health: .unprobed) } }
        if step == .tryHealthyMember { return await search.healthy(among: members) }
        if let recent: MemberSearch.Found = session.recent(among: members) { return recent }
        return await search.best(among: members, failures: &failures)
    }

    private func prepared(_ request: ClientRequest, for member: MemberEndpoint, key: String?) -> ClientRequest {
        var prepared: ClientRequest = request
        let index: String? = session.minimumIndex(at: member.address).map(String.init)
        for case (let name?, let value?) in [
            (HTTPField.Name("Idempotency-Key"), key), (HTTPField.Name("Credence-Min-Index"), index),
        ] {
            prepared.fields[name] = value
        }
        return prepared
    }

    /// Gives up on a member that freezes during the request, if one of `others` can take over.
    private func attempt(
        _ request: ClientRequest, at member: MemberEndpoint, unlessSilentFor others: [MemberEndpoint],
        by exchange: @escaping Exchange
    ) async -> MemberResult {
        guard let search, !others.isEmpty else { return await exchange(request, member) }
        return await withTaskGroup(of: MemberResult.self) { group in
            defer { group.cancelAll() }
            group.addTask { await exchange(request, member) }
            group.addTask {
                await search.awaitSilence(of: member, while: others) ? .failure(.timedOut) : .failure(.connectionLost)
            }
            return await group.next() ?? .failure(.connectionLost)
        }
    }
}
