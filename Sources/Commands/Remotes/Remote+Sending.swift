import Bodies
import EventLoop
package import HTTP
import HTTPTypes
import JOSE

/// Brings a request to one of the members.
extension Remote {
    package func send(_ request: ClientRequest, timeout: Duration = Self.timeout) async throws(CommandFailure)
        -> ClientResponse
    {
        try await deliver(request, timeout: timeout, isStream: false) {
            (client, request, endpoint) async throws(HTTPClientError) in
            try await client.send(request, to: endpoint, timeout: timeout)
        }
    }

    /// Passes the content of a successful response to `receive` as it arrives, until that returns false.
    package func stream(
        _ request: ClientRequest, silenceMax: Duration, receive: @escaping @Sendable ([UInt8]) -> Bool
    ) async throws(CommandFailure) -> ClientResponse {
        do throws(CommandFailure) {
            return try await deliver(request, timeout: silenceMax, isStream: true) {
                (client, request, endpoint) async throws(HTTPClientError) in
                try await client.download(request, from: endpoint, silenceMax: silenceMax, receive: receive)
            }
        } catch {
            // Unlike other commands, `events` and `snapshot save` exit with 3 if the system's CAs reject the server.
            guard error.isServerUntrusted else { throw error }
            var failure: CommandFailure = .unreachable(error.message)
            failure.connectionError = error.connectionError
            throw failure
        }
    }

    private typealias Transfer =
        @Sendable (HTTPClient, ClientRequest, HTTPEndpoint) async throws(HTTPClientError) -> ClientResponse

    private func deliver(
        _ unauthorized: ClientRequest, timeout: Duration, isStream: Bool, by transfer: @escaping Transfer
    )
        async throws(CommandFailure) -> ClientResponse
    {
        if cluster == nil { try await probeSupport(of: unauthorized, timeout: timeout) }
        let request: ClientRequest = try await authorized(unauthorized)
        let loop: EventLoop = try Self.makeLoop()
        defer { loop.shutdown() }
        let client = HTTPClient(loop: loop)
        let exchange: Failover.Exchange = { request, member in
            await member.reach { (endpoint) async throws(HTTPClientError) in
                try await transfer(client, member.authorized(request), endpoint)
            }
        }
        let bearer: String? = token != nil || login != nil ? request.fields[.authorization] : nil
        var failover = Failover(
            search: cluster.map { search(in: $0, bearer: bearer, timeout: timeout, client) }, session: session,
            isStream: isStream, willUse: { (found) throws(CommandFailure) in try willUse(found, for: request) })
        try await failover.send(request, to: members + (cluster?.learned ?? []), by: exchange)
        switch try result(of: failover, isChange: request.method != .get, timeout) {
        case .success(let response):
            try await forgetLogin(request, refusedBy: response)
            return response
        case .failure(let error):
            throw failure(error, timeout)
        }
    }

    private static let probeTimeoutMax: Duration = .seconds(10)

    private func search(in cluster: Cluster, bearer: String?, timeout: Duration, _ client: HTTPClient) -> MemberSearch {
        let request = MemberHealth.probe(
            authorization: bearer, clusterID: clusterID, hasChoice: members.count + cluster.learned.count > 1)
        return MemberSearch(
            probe: { member, timeout in
                await member.reach { (endpoint) async throws(HTTPClientError) in
                    try await client.send(request, to: endpoint, timeout: timeout)
                }.map {
                    MemberHealth(
                        $0, hasCredential: bearer != nil || cluster.hasCertificate,
                        expecting: cluster.known)
                }
            }, timeout: min(timeout, Self.probeTimeoutMax))
    }

    private func willUse(_ found: MemberSearch.Found, for request: ClientRequest) throws(CommandFailure) {
        guard let cluster else {
            let previous: String = session.address ?? members[0].address
            guard previous != found.member.address else { return }
            SuggestedCommands.replace(address: previous, with: found.member.address)
            return Terminal.error(
                Table.printable("NOTE: \(previous) is not available, so this command uses \(found.member.address)"))
        }
        try Self.requireSupport(of: request, by: found.health.server)
        if let summary = found.health.cluster { RemoteStore().learn(summary, about: cluster.entry) }
        if request.method != .get { announceChange(to: found.health.cluster, at: found.member.address) }
    }

    /// The result of the last attempt. Throws if there was none, or if that result would hide an uncertain change.
    private func result(of failover: Failover, isChange: Bool, _ timeout: Duration) throws(CommandFailure)
        -> MemberResult
    {
        guard let last: Failover.Attempt = failover.attempts.last else {
            guard let cluster else { return .failure(.timedOut) }
            if let address: String = failover.otherClusterAddress { throw failure(otherClusterAt: address, cluster) }
            throw failure(ofAll: failover.failures, in: cluster, timeout)
        }
        let isSuccess: Bool = (try? last.result.get())?.status.kind == .successful
        guard isChange, !isSuccess,
            let uncertain = failover.attempts.dropLast().first(where: { RetryRule.isUncertain($0.result) })
        else { return last.result }
        throw failure(after: uncertain, repeatedWith: last, timeout)
    }
}
