import Bodies
import Cluster
import EventLoop
import HTTPTypes
import Raft
import TrustStore

/// Serves the CRL of the cluster CA.
enum ClusterListEndpoints {
    static let all: [Endpoint] = [
        .getWaiting(
            "/crl/cluster.crl",
            document(
                id: "getClusterCRL",
                summary: "Get the CRL of the cluster CA in DER format. It is identical on every member")
        ) { (exchange) async throws(Problem) in
            guard let answers = try await answers(exchange) else {
                throw .notFound("the cluster CA has not issued any client certificates yet, so it has no CRL")
            }
            return answers.current
        },
        .getWaiting(
            "/crl/cluster-former.crl",
            document(
                id: "getPreviousClusterCRL",
                summary: "Get the same CRL signed by the previous cluster CA, during a CA rotation")
        ) { (exchange) async throws(Problem) in
            guard exchange.state.cluster?.formerAuthority != nil, let answer = try await answers(exchange)?.former
            else { throw .notFound("no CA rotation is in progress, so there is no previous CA") }
            return answer
        },
    ]

    private static let mediaType: String = "application/pkix-crl"
    /// The leader signs a CRL at most every two seconds.
    private static let waitMax: Duration = .seconds(4)

    private static func document(id: String, summary: String) -> EndpointDocument {
        EndpointDocument(
            id: id, tag: .certificates, access: .open, result: .noJSON, summary: summary, statuses: [200, 304, 404],
            plainType: mediaType)
    }

    /// Nil if the cluster has no CRL.
    private static func answers(_ exchange: Exchange) async throws(Problem) -> ClusterListCache.Answers? {
        let state: TrustState = try await stateWithRecentRevocations(exchange)
        guard let list: ClusterListRecord = state.clusterList else { return nil }
        let cache: ClusterListCache = exchange.settings.clusterList
        if let answers: ClusterListCache.Answers = cache.answers(for: list) { return answers }
        try exchange.limitStrangers()
        return try await exchange.offLoop {
            try cache.answers(for: list) { () throws(Problem) in
                let bytes: ClusterListBytes
                do throws(ClusterListBytes.Mismatch) {
                    bytes = try ClusterListBytes(list, entries: state.clusterListEntries)
                } catch {
                    throw .unavailable(withoutCode: "\(error); the leader will sign a new CRL, so try again")
                }
                return ClusterListCache.Answers(current: answer(bytes.der), former: bytes.formerDER.map(answer))
            }
        }
    }

    /// Waits for the leader's next CRL, so that a client that fetches it after a revocation finds the certificate in it.
    private static func stateWithRecentRevocations(_ exchange: Exchange) async throws(Problem) -> TrustState {
        let member: Member = exchange.member
        let deadline: MonotonicInstant = .now() + waitMax
        var view: MemberView = exchange.view
        func isPending() -> Bool { ClusterListDelay(in: view.state, at: member.time.roughSeconds) == .pending }
        guard isPending() else { return view.state }
        try exchange.limitStrangers()
        // Later revocations do not prolong the wait. The next CRL may have been signed before the request began, but
        // the one after it was not.
        let certainNumber: Int64 = (view.state.clusterList?.number ?? 0) + 2
        while isPending(), (view.state.clusterList?.number ?? 0) < certainNumber, deadline > .now() {
            do throws(ProposeError) {
                try await member.waitUntilApplied(view.index.next, timeout: deadline - .now())
            } catch {
                break
            }
            view = member.view
        }
        return view.state
    }

    private static func answer(_ der: [UInt8]) -> Answer {
        Answer(status: .ok, body: .plain(der, contentType: mediaType)).tagged()
    }
}
