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
    /// What a member of the token's cluster says about that cluster.
    struct Description {
        /// Nil if the member runs a version before 0.6.0.
        let history: RebuildHistory?
        let testCopyID: String?
    }

    private static let responseBytesMax: Int = 64 * 1024

    let token: JoinToken
    let address: String
    let loop: EventLoop
    var timeout: Duration = .seconds(3)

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

    /// Any certificate is accepted, because a copy has a CA of its own, which the token does not name. A false claim only
    /// makes the caller try its other addresses.
    func claimsTestCopy() async -> Bool {
        await get("", trusting: { _ in true })?["test_copy"]?.stringValue != nil
    }

    /// Nil unless a member of the token's cluster responds. A member confirms its quorum before it reports an ID as
    /// unknown, so one that a restore has left behind does not count.
    func describe() async -> Description? {
        guard let trust: AuthorityEndorsements = await endorsements(),
            let metadata: JSON = await get("?member=\(MemberStart.newMemberID())", trusting: trust.accepts)
        else { return nil }
        let texts: [String]? = metadata["rebuilds"]?.arrayValue?.compactMap(\.stringValue)
        return Description(
            history: texts.flatMap(RebuildHistory.init(texts:)),
            testCopyID: metadata["test_copy"]?.stringValue)
    }

    /// True only if a member of the token's cluster confirms it. A test copy answers only its own verifiers.
    func hasForgotten(_ member: MemberID, testCopyID: String?) async -> Bool {
        await isMember(member, testCopyID: testCopyID) == false
    }

    /// Nil unless a member of the token's cluster responds.
    func isMember(_ member: MemberID, testCopyID: String? = nil) async -> Bool? {
        guard let trust: AuthorityEndorsements = await endorsements() else { return nil }
        let copy: String = testCopyID.map { "&test_copy=\($0)" } ?? ""
        let metadata: JSON? = await get("?member=\(member)\(copy)", trusting: trust.accepts)
        return metadata?["is_member"]?.boolValue
    }

    /// The response of the first address in the token that has one.
    static func isMember(_ member: MemberID, ofClusterOf token: JoinToken, on loop: EventLoop) async -> Bool? {
        for address in token.addresses {
            if let isMember = await MembershipQuery(token: token, address: address, loop: loop).isMember(member) {
                return isMember
            }
        }
        return nil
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
        guard let response = try? await client.send(request, to: endpoint, timeout: timeout),
            response.status == .ok
        else { return nil }
        return (try? JSON(parsing: response.body))?["metadata"]
    }
}
