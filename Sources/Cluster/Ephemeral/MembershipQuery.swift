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

/// The client of `GET /1.0/cluster/join`.
struct MembershipQuery: Sendable {
    private static let timeout: Duration = .seconds(3)
    private static let responseBytesMax: Int = 64 * 1024

    let token: JoinToken
    let address: String
    let loop: EventLoop

    /// Returns nil if the member does not respond.
    func endorsements() async -> AuthorityEndorsements? {
        guard let texts: [JSON] = await get("", trusting: { _ in true })?["endorsements"]?.arrayValue else {
            return nil
        }
        let certificates: [[UInt8]] = texts.prefix(2 * RotateAuthority.endorsementsMax).map {
            $0.stringValue.flatMap(Base64.decode) ?? []
        }
        return AuthorityEndorsements(of: token.fingerprint, certificates)
    }

    /// True only if a member of the token's cluster confirms it.
    func hasForgotten(_ member: MemberID) async -> Bool {
        guard let trust: AuthorityEndorsements = await endorsements() else { return false }
        return await get("?member=\(member)", trusting: trust.accepts)?["is_member"] == .bool(false)
    }

    private func get(_ query: String, trusting accepts: @escaping @Sendable ([Certificate]) -> Bool) async -> JSON? {
        guard let target = try? HostPort(parsing: address),
            let context = try? TLSContext.client(
                identity: nil, alpn: MemberContact.clusterCAProtocols, verification: .custom(accepts)),
            let response = try? await HTTPClient(loop: loop, bodyBytesMax: Self.responseBytesMax).send(
                ClientRequest(method: .get, target: "/1.0/cluster/join" + query),
                to: .tls(host: target.host, port: target.port, context, serverName: nil), timeout: Self.timeout),
            response.status == .ok
        else { return nil }
        return (try? JSON(parsing: response.body))?["metadata"]
    }
}
