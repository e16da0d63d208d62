import Crypto
import EventLoop
import HTTP
import HTTPTypes
import Intake
import JOSE
import Logging
import Raft
import Synchronization
import TLS
import TrustStore

/// The client of `POST /1.0/cluster/successor`.
struct SuccessorQuery: Sendable {
    /// The part of a request that only a verifier sends.
    struct VerifierFacts: Sendable {
        let lastIndex: LogIndex
        var hasLostRevocations: Bool?
        var predecessors: [Predecessor] = []
        var keptExport: KeptExport?
    }

    /// A response that has not been authenticated yet, with the means to do so.
    private struct Received {
        let response: SuccessorResponse
        let proof: SuccessionProof
    }

    let member: Member
    let loop: EventLoop

    /// Returns the response of the member at this address if it proves that it belongs to the successor.
    func successor(at address: String, _ facts: VerifierFacts?, timeout: Duration) async -> SuccessorResponse? {
        let received: Received? = await send(to: address, timeout: timeout) { proof in
            request(to: address, facts, proof: proof)
        }
        guard let received else { return nil }
        if received.proof.accepts(received.response) { return received.response }
        reportUnproven(received.response, at: address)
        return nil
    }

    /// Logs once that a verifier cannot check its successor, as after a restore that replaced the cluster CA.
    private func reportUnproven(_ response: SuccessorResponse, at address: String) {
        let isSameCopy: Bool = response.testCopyID == member.view.state.cluster?.testCopyID
        guard member.isVerifier, isSameCopy, !response.proofs.isEmpty,
            !member.shared.hasReportedUnprovenSuccessor.exchange(true, ordering: .relaxed)
        else { return }
        member.logger.warning(
            "cannot follow a cluster that claims to be restored from this one, because it has another cluster CA; if it is the successor, keep the changes of this verifier with `credence audit export FILE`, stop it, run `credence member wipe`, and start it with a new join token",
            metadata: ["address": "\(address)"])
    }

    /// Returns the member at this address if it proves that it accepts this cluster's tokens, and belongs to a second
    /// cluster. Also returns the history of that cluster.
    func secondCluster(at address: String, timeout: Duration) async -> (SecondClusterMember, RebuildHistory)? {
        let received: Received? = await send(to: address, timeout: timeout) { proof in
            var request: SuccessorRequest = request(to: address, nil, proof: proof)
            request.claim = member.claim(proof, as: .secondClusterRequest)
            return request
        }
        guard let received, let claim = received.response.claim else { return nil }
        let id: MemberID = received.response.member
        guard received.proof.provesClusterKey(claim.proofs, of: id, as: .secondClusterResponse),
            member.view.state.isSeparated(from: id)
        else { return nil }
        return (SecondClusterMember(id: id, name: received.response.name, addresses: [address]), claim.history)
    }

    /// Any certificate is accepted, because the response has its own proof.
    private func send(
        to address: String, timeout: Duration, _ request: @escaping @Sendable (SuccessionProof?) -> SuccessorRequest
    ) async -> Received? {
        guard let target = try? HostPort(parsing: address),
            let context = try? TLSContext.client(identity: nil, alpn: ["http/1.1"], verification: .custom { _ in true })
        else { return nil }
        let endpoint = HTTPEndpoint.tls(host: target.host, port: target.port, context, serverName: nil)
        let client = HTTPClient(loop: loop, bodyBytesMax: SuccessorSearch.responseBytesMax)
        let response: ClientResponse? = try? await client.send(to: endpoint, timeout: timeout) { channelBinding in
            ClientRequest(
                method: .post, target: SuccessorRequest.path, fields: [.contentType: "application/json"],
                body: .bytes(request(proof(for: channelBinding)).json.encoded()))
        }
        guard let response, response.status == .ok, let metadata = (try? JSON(parsing: response.body))?["metadata"],
            let body = try? SuccessorResponse(json: metadata), let proof = proof(for: response.channelBinding)
        else { return nil }
        return Received(response: body, proof: proof)
    }

    private func proof(for channelBinding: [UInt8]?) -> SuccessionProof? {
        SuccessionProof(member.identity, member.view.state, channelBinding: channelBinding)
    }

    private func request(to address: String, _ facts: VerifierFacts?, proof: SuccessionProof?) -> SuccessorRequest {
        let identity: MemberIdentity = member.identity
        let state: TrustState = member.view.state
        var request = SuccessorRequest(
            member: identity.id, name: member.name, certificate: identity.certificate.der,
            proof: proof?.ofRequest ?? [],
            address: address, generation: .latestPossible(of: state), isSuperseded: member.isSuperseded)
        request.history = RebuildHistory(of: state)
        request.testCopyID = state.cluster?.testCopyID
        guard let facts else { return request }
        request.verifierIndex = facts.lastIndex
        request.hasLostRevocations = facts.hasLostRevocations
        request.predecessors = facts.predecessors
        request.keptExport = facts.keptExport
        request.joinTokenID = member.ephemeralToken.map { JoinSecret.tokenID(of: $0.secret) }
        return request
    }
}
