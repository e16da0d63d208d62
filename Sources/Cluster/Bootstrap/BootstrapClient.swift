package import EventLoop
import HTTP
import HTTPTypes
package import Intake
import JOSE
import TLS

/// Queries the listed peers for a member with an empty data directory.
///
/// Such a member knows no certificate, so it accepts any. Nothing in a response is used or logged before its proof is checked.
package struct BootstrapClient: Sendable {
    static let queryTimeout: Duration = .seconds(5)
    /// The peer may have to remove a member and commit a join token first.
    static let admissionTimeout: Duration = .seconds(30)
    static let responseBytesMax = 64 * 1024

    package struct Failure: Error {
        package let reason: String
    }

    private let secret: ClusterSecret
    private let client: HTTPClient

    package init(secret: ClusterSecret, loop: EventLoop) {
        self.secret = secret
        client = HTTPClient(loop: loop, bodyBytesMax: Self.responseBytesMax)
    }

    /// Queries all addresses concurrently.
    package func states(of addresses: [String]) async -> [String: BootstrapPlan.PeerState] {
        await withTaskGroup(of: (String, BootstrapPlan.PeerState).self) { group in
            for address in addresses { group.addTask { (address, await state(of: address)) } }
            var states: [String: BootstrapPlan.PeerState] = [:]
            for await (address, state) in group { states[address] = state }
            return states
        }
    }

    /// Returns true if a member with the same secret responds at this address, whether or not it would admit anyone there.
    package func findsCluster(at address: String) async -> Bool {
        switch try? await send(joiningName: nil, to: address, timeout: Self.queryTimeout) {
        case .member?, .admitted?, .notAdmitted?: true
        case .empty?, nil: false
        }
    }

    /// Requests a join token from each member in turn. The token lists only the member that issued it, which is reachable.
    package func joinToken(for name: String, from members: [String]) async throws(Failure) -> JoinToken {
        // A member's own reason is more useful than the connection failures, so it takes precedence.
        var firstRefusal: String?
        var failures: [String] = []
        for address in members {
            do throws(Failure) {
                switch try await send(joiningName: name, to: address, timeout: Self.admissionTimeout) {
                case .admitted(let token):
                    return JoinToken(
                        serverName: token.serverName, fingerprint: token.fingerprint, addresses: [address],
                        secret: token.secret, expiresAt: token.expiresAt)
                case .notAdmitted(let reason): firstRefusal = firstRefusal ?? reason
                case .empty, .member: failures.append("\(address): it returned no join token")
                }
            } catch {
                failures.append("\(address): \(error.reason)")
            }
        }
        throw Failure(reason: firstRefusal ?? "cannot get a join token: \(failures.joined(separator: "; "))")
    }

    private func state(of address: String) async -> BootstrapPlan.PeerState {
        do throws(Failure) {
            return switch try await send(joiningName: nil, to: address, timeout: Self.queryTimeout) {
            case .empty(let peer): .empty(peer)
            case .member(let cluster, let isTestCopy): .member(cluster: cluster, isTestCopy: isTestCopy)
            case .notAdmitted(let reason): .missing(reason: reason)
            case .admitted: .missing(reason: "it did not report its state")
            }
        } catch {
            return .missing(reason: error.reason)
        }
    }

    private func send(joiningName: String?, to address: String, timeout: Duration) async throws(Failure)
        -> BootstrapResponse.Content
    {
        let response: ClientResponse
        do {
            let target = try HostPort(parsing: address)
            let context = try TLSContext.client(identity: nil, alpn: ["http/1.1"], verification: .custom { _ in true })
            let endpoint = HTTPEndpoint.tls(host: target.host, port: target.port, context, serverName: nil)
            response = try await client.send(to: endpoint, timeout: timeout) { [secret] channelBinding in
                let body = BootstrapRequest(
                    proof: secret.proof(as: .client, channelBinding: channelBinding), joiningName: joiningName,
                    address: address)
                return ClientRequest(
                    method: .post, target: BootstrapRequest.path, fields: [.contentType: "application/json"],
                    body: .bytes(body.json.encoded()))
            }
        } catch HTTPClientError.unreachable(let cause) {
            throw Failure(reason: "\(cause)")
        } catch {
            throw Failure(reason: "\(error)")
        }
        return try content(of: response)
    }

    /// Returns the content only if the peer has proved that it knows the cluster secret.
    private func content(of response: ClientResponse) throws(Failure) -> BootstrapResponse.Content {
        switch response.status {
        case .ok: break
        case .forbidden:
            throw Failure(reason: "it has another cluster secret or none, or a proxy terminates TLS in front of it")
        default: throw Failure(reason: "it responded with HTTP status \(response.status.code)")
        }
        guard let metadata = (try? JSON(parsing: response.body))?["metadata"],
            let body = try? BootstrapResponse(json: metadata),
            secret.accepts(body.proof, from: .server, channelBinding: response.channelBinding)
        else { throw Failure(reason: "it did not prove that it knows the cluster secret") }
        return body.content
    }
}
