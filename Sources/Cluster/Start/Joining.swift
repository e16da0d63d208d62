import Crypto
import EventLoop
import HTTP
import HTTPTypes
import Intake
import JOSE
import Logging
import Raft
import TLS

/// The joiner's side of a join: asks each address of the token in turn until one admits it.
struct Joining {
    static let attemptTimeout: Duration = .seconds(15)
    static let answerBytesMax = 4 << 20
    /// Addresses are tried one at a time, so many outdated ones would delay the next attempt.
    private static let rememberedMax = 16

    let token: JoinToken
    let memberID: MemberID
    let key: PrivateKey
    let advertise: [String]
    /// Tried after the addresses in the token, which may be unreachable from here.
    let peers: [String]
    let loop: EventLoop
    let logger: Logger
    /// The addresses that a verifier remembers. The first one is tried before those in the token.
    var remembered: [String] = []

    /// Every address to try, once each.
    static func addresses(of token: JoinToken, peers: [String], remembered: [String]) -> [String] {
        var seen: Set<String> = []
        let addresses: [String] = Array(remembered.prefix(1)) + token.addresses + peers + Array(remembered.prefix(rememberedMax))
        return addresses.filter { seen.insert($0).inserted }
    }

    /// A refusal by a member is final; only what could not be reached or had no leader is tried elsewhere.
    func run() async throws(StartError) -> JoinResponse {
        let client = HTTPClient(loop: loop, bodyBytesMax: Self.answerBytesMax)
        let body = try request().json.encoded()
        var failures: [String] = []
        for address in Self.addresses(of: token, peers: peers.filter { !advertise.contains($0) }, remembered: remembered) {
            logger.notice("joining: sending the join request to a member", metadata: ["address": "\(address)", "name": "\(token.serverName)"])
            switch await attempt(address, body: body, client: client) {
            case .admitted(let response):
                logger.notice("joining: admitted, and the cluster CA matches the token", metadata: ["address": "\(address)", "members": "\(response.peers.count + 1)"])
                return response
            case .refused(let reason):
                // A test copy at a reused address knows no token of the original.
                let isTestCopy: Bool = await MembershipQuery(token: token, address: address, loop: loop).claimsTestCopy()
                guard isTestCopy else { throw .joinRefused(address: address, reason: reason) }
                logger.warning("joining: a test copy rejected the token; trying the next member", metadata: ["address": "\(address)"])
                failures.append("\(address): it belongs to a test copy, which rejected the token: \(reason)")
            case .unavailable(let reason):
                logger.warning("joining: the attempt through this member failed; trying the next", metadata: ["address": "\(address)", "reason": "\(reason)"])
                failures.append("\(address): \(reason)")
            }
        }
        throw .joinUnreachable(failures)
    }

    private enum Attempt {
        case admitted(JoinResponse)
        case refused(String)
        case unavailable(String)
    }

    private func request() throws(StartError) -> JoinRequest {
        do {
            return JoinRequest(
                serverName: token.serverName, secret: token.secret, memberID: memberID,
                certificateRequest: try CertificateRequest.make(commonName: token.serverName, uriNames: [], key: key),
                addresses: advertise)
        } catch {
            throw .crypto(error)
        }
    }

    private func attempt(_ address: String, body: [UInt8], client: HTTPClient, offering protocols: [String] = MemberContact.clusterCAProtocols) async -> Attempt {
        do {
            let target = try HostPort(parsing: address)
            var trust = AuthorityEndorsements(of: token.fingerprint)
            if token.isEphemeral {
                guard let endorsed = await MembershipQuery(token: token, address: address, loop: loop).endorsements() else {
                    return .unavailable("it does not respond, or is not ready")
                }
                trust = endorsed
            }
            let context = try TLSContext.client(identity: nil, alpn: protocols, verification: .custom(trust.accepts))
            let answer = try await client.send(
                ClientRequest(
                    method: .post, target: "/1.0/cluster/join", fields: [.contentType: "application/json"],
                    body: .bytes(body)),
                to: .tls(host: target.host, port: target.port, context, serverName: nil),
                timeout: Self.attemptTimeout)
            return try read(answer)
        } catch HTTPClientError.tls(.peerNotTrusted) where protocols == MemberContact.clusterCAProtocols {
            // Nothing was sent. The token may pin the server certificate, or the CA that issued it before a rotation.
            return await attempt(address, body: body, client: client, offering: ["http/1.1"])
        } catch HTTPClientError.tls(.peerNotTrusted) {
            return .unavailable(
                "its certificate does not match the join token (expected fingerprint \(token.fingerprint)); it belongs to another cluster, or was replaced after the token was created")
        } catch HTTPClientError.unreachable(let cause) {
            return .unavailable("\(cause)")
        } catch {
            return .unavailable("\(error)")
        }
    }

    private func read(_ answer: ClientResponse) throws -> Attempt {
        let json = try JSON(parsing: answer.body)
        guard answer.status == .ok, let metadata = json["metadata"] else {
            let reason = json["error"]?.stringValue ?? "HTTP status \(answer.status.code)"
            let mayPass = answer.status.kind == .serverError || answer.status == .tooManyRequests || token.isEphemeral && answer.status == .conflict
            return mayPass ? .unavailable(reason) : .refused(reason)
        }
        let response = try JoinResponse(json: metadata)
        // Whoever answered was recognised by the token; the CA it names must have issued what it says it issued.
        let certificate = try Certificate(der: response.certificate)
        guard certificate.subjectPublicKeyInfo == key.publicKey.spki, certificate.isIssued(by: try Certificate(der: response.caCertificate))
        else { return .refused("the response contains a different cluster CA or another member's key; please report this as a bug") }
        return .admitted(response)
    }
}
