import Crypto
package import EventLoop
package import HTTP
import HTTPTypes
package import Intake
import JOSE
import TLS

/// Finds out whether a member of any cluster responds at an address.
///
/// The request has no credential, and the responder is not authenticated. The result may therefore only cause a warning or
/// a refusal.
package struct AddressProbe: Sendable {
    package enum Response: Sendable {
        case member(MemberURI)
        /// A proxy that terminates TLS hides the member certificate.
        case memberBehindProxy
        case otherServer
        case failure(HTTPClientError)
    }

    package struct Responder: Sendable {
        package let address: String
        /// Nil for a member behind a proxy.
        package let member: MemberURI?
    }

    private static let responseBytesMax: Int = 64 * 1024

    private let loop: EventLoop
    private let timeout: Duration

    package init(loop: EventLoop, timeout: Duration) {
        self.loop = loop
        self.timeout = timeout
    }

    /// Queries the addresses concurrently, and returns the members that respond in the order of the addresses.
    package func responders(at addresses: [String]) async -> [Responder] {
        await withTaskGroup(of: Responder?.self) { group in
            for address in Set(addresses) {
                group.addTask {
                    switch await response(at: address) {
                    case .member(let member): Responder(address: address, member: member)
                    case .memberBehindProxy: Responder(address: address, member: nil)
                    case .otherServer, .failure: nil
                    }
                }
            }
            var found: [String: Responder] = [:]
            for await case let responder? in group { found[responder.address] = responder }
            return addresses.compactMap { found.removeValue(forKey: $0) }
        }
    }

    package func finds(_ memberID: String, at addresses: [String]) async -> Bool {
        await responders(at: addresses).contains { $0.member?.memberID == memberID }
    }

    package func response(at address: String) async -> Response {
        let shown = ShownCertificate()
        let verification = PeerVerification.custom { chain in
            shown.note(chain)
            return true
        }
        guard let target = try? HostPort(parsing: address),
            let context = try? TLSContext.client(
                identity: nil, alpn: MemberContact.clusterCAProtocols, verification: verification)
        else { return .failure(.invalidRequest) }
        let serverName: String? = SocketAddress(target) == nil ? target.host : nil
        let withoutMemberCertificate: Response
        do throws(HTTPClientError) {
            let response: ClientResponse = try await HTTPClient(loop: loop, bodyBytesMax: Self.responseBytesMax).send(
                ClientRequest(method: .get, target: "/1.0/cluster/join"),
                to: .tls(host: target.host, port: target.port, context, serverName: serverName), timeout: timeout)
            let isMember: Bool = (try? JSON(parsing: response.body))?["metadata"]?["endorsements"] != nil
            withoutMemberCertificate = isMember ? .memberBehindProxy : .otherServer
        } catch {
            withoutMemberCertificate = .failure(error)
        }
        return shown.chain.first.flatMap(MemberURI.init(in:)).map(Response.member) ?? withoutMemberCertificate
    }
}
