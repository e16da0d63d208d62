import Crypto
import EventLoop
import HTTP
import HTTPTypes
import Intake
import JOSE
import Raft
import Synchronization
import TLS

/// Finds out whether a member of any cluster responds at an address.
///
/// The request has no credential, and the responder is not authenticated. The result may therefore only cause a warning or
/// prevent a new cluster.
struct AddressProbe: Sendable {
    struct Responder: Sendable {
        let address: String
        /// Nil for a member behind a proxy that terminates TLS.
        let member: MemberURI?
    }

    private static let responseBytesMax: Int = 64 * 1024
    /// Every server certificate from a cluster CA has this name.
    private static let serverName: String = "credence"

    let loop: EventLoop
    let timeout: Duration

    /// Queries the addresses concurrently, and returns the members that respond in the order of the addresses.
    func responders(at addresses: [String]) async -> [Responder] {
        await withTaskGroup(of: Responder?.self) { group in
            for address in Set(addresses) { group.addTask { await responder(at: address) } }
            var found: [String: Responder] = [:]
            for await case let responder? in group { found[responder.address] = responder }
            return addresses.compactMap { found.removeValue(forKey: $0) }
        }
    }

    func finds(_ member: MemberID, at addresses: [String]) async -> Bool {
        await responders(at: addresses).contains { $0.member?.memberID == member.description }
    }

    private final class ShownLeaf: Sendable {
        let certificate: Mutex<Certificate?> = Mutex(nil)
    }

    private func responder(at address: String) async -> Responder? {
        let shown = ShownLeaf()
        let verification = PeerVerification.custom { chain in
            shown.certificate.withLock { $0 = chain.first }
            return true
        }
        guard let target = try? HostPort(parsing: address),
            let context = try? TLSContext.client(
                identity: nil, alpn: MemberContact.clusterCAProtocols, verification: verification)
        else { return nil }
        let serverName: String? = SocketAddress(target) == nil ? target.host : nil
        let response: ClientResponse? = try? await HTTPClient(loop: loop, bodyBytesMax: Self.responseBytesMax).send(
            ClientRequest(method: .get, target: "/1.0/cluster/join"),
            to: .tls(host: target.host, port: target.port, context, serverName: serverName), timeout: timeout)
        guard let leaf: Certificate = shown.certificate.withLock({ $0 }) else { return nil }
        if let member = MemberURI(in: leaf) { return Responder(address: address, member: member) }
        let body: JSON? = response.flatMap { try? JSON(parsing: $0.body) }
        let isMember: Bool = body?["metadata"]?["endorsements"] != nil
        return isMember ? Responder(address: address, member: nil) : nil
    }
}
