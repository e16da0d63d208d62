import Crypto
import EventLoop
import HTTP
import HTTPTypes
import Intake
import JOSE
import Raft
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

    let member: Member
    let loop: EventLoop

    /// Returns the response of the member at this address if it proves that it belongs to the successor.
    ///
    /// Any certificate is accepted, because the response has its own proof.
    func successor(at address: String, _ facts: VerifierFacts?, timeout: Duration) async -> SuccessorResponse? {
        guard let target = try? HostPort(parsing: address),
            let context = try? TLSContext.client(identity: nil, alpn: ["http/1.1"], verification: .custom { _ in true })
        else { return nil }
        let endpoint = HTTPEndpoint.tls(host: target.host, port: target.port, context, serverName: nil)
        let client = HTTPClient(loop: loop, bodyBytesMax: SuccessorSearch.responseBytesMax)
        let response: ClientResponse? = try? await client.send(to: endpoint, timeout: timeout) { channelBinding in
            ClientRequest(
                method: .post, target: SuccessorRequest.path, fields: [.contentType: "application/json"],
                body: .bytes(request(to: address, facts, channelBinding: channelBinding).json.encoded()))
        }
        return response.flatMap(authenticatedBody)
    }

    private func request(to address: String, _ facts: VerifierFacts?, channelBinding: [UInt8]?) -> SuccessorRequest {
        let identity: MemberIdentity = member.identity
        let state: TrustState = member.view.state
        var request = SuccessorRequest(
            member: identity.id, name: member.name, certificate: identity.certificate.der,
            proof: SuccessionProof(identity, state, channelBinding: channelBinding)?.ofRequest ?? [],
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

    private func authenticatedBody(of response: ClientResponse) -> SuccessorResponse? {
        guard response.status == .ok, let metadata = (try? JSON(parsing: response.body))?["metadata"],
            let body = try? SuccessorResponse(json: metadata)
        else { return nil }
        guard let proof = SuccessionProof(member.identity, member.view.state, channelBinding: response.channelBinding),
            proof.accepts(body)
        else { return nil }
        return body
    }
}
