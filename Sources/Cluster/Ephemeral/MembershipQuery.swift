import Crypto
import EventLoop
import HTTP
import HTTPTypes
import Intake
import JOSE
import Notation
import Raft
import TLS
import TrustStore

/// The client of `GET /1.0/cluster/join`, which returns the CA endorsements and says whether an ID belongs to a member.
struct MembershipQuery: Sendable {
    private static let timeout: Duration = .seconds(3)
    private static let responseBytesMax: Int = 64 * 1024

    let token: JoinToken
    let address: String
    let loop: EventLoop

    /// Returns nil if the member does not respond. Any certificate is accepted, because endorsements need no trusted source.
    func endorsements() async -> AuthorityEndorsements? {
        let metadata: JSON? = await get("", trusting: { _ in true })
        guard let texts: [JSON] = metadata?["endorsements"]?.arrayValue else { return nil }
        // Each endorsement is a pair of certificates. An unreadable one keeps its position, so that the pairs stay aligned.
        let certificates: [[UInt8]] = texts.prefix(2 * RotateAuthority.endorsementsMax).map {
            $0.stringValue.flatMap(Base64.decode) ?? []
        }
        return AuthorityEndorsements(of: token.fingerprint, certificates)
    }

    /// True only if a member of the token's cluster confirms it.
    func hasForgotten(_ member: MemberID) async -> Bool {
        guard let trust: AuthorityEndorsements = await endorsements() else { return false }
        let metadata: JSON? = await get("?member=\(member)", trusting: trust.accepts)
        return metadata?["is_member"] == .bool(false)
    }

    /// Returns the `metadata` of the response, or nil after any failure.
    private func get(_ query: String, trusting accepts: @escaping @Sendable ([Certificate]) -> Bool) async -> JSON? {
        guard let target = try? HostPort(parsing: address),
            let context = try? TLSContext.client(
                identity: nil, alpn: MemberContact.clusterCAProtocols, verification: .custom(accepts))
        else { return nil }
        let client = HTTPClient(loop: loop, bodyBytesMax: Self.responseBytesMax)
        let request = ClientRequest(method: .get, target: "/1.0/cluster/join" + query)
        let endpoint = HTTPEndpoint.tls(host: target.host, port: target.port, context, serverName: nil)
        guard let response = try? await client.send(request, to: endpoint, timeout: Self.timeout),
            response.status == .ok
        else { return nil }
        return (try? JSON(parsing: response.body))?["metadata"]
    }
}
