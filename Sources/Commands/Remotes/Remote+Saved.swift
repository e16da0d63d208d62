import EventLoop
package import HTTP
import Intake
import TLS

extension Remote {
    /// Connects to a saved remote.
    ///
    /// If its cluster CA is known, the client asks through ALPN for the member certificate, which that CA issued. The
    /// server certificate, which an operator may replace, is then only the fallback.
    init(_ entry: RemoteStore.Entry, named name: String, as identity: TLSIdentity?, token: String?)
        throws(CommandFailure)
    {
        func endpoints(offering protocols: [String]) throws(CommandFailure) -> [HTTPEndpoint] {
            try entry.addresses.map { (address) throws(CommandFailure) in
                try RemoteEndpoint.of(
                    address, identity, entry.verification(of: address, at: WallClock.nowSeconds()), offering: protocols)
            }
        }
        let plain = try endpoints(offering: ["http/1.1"])
        var preferred = plain
        if entry.authority != nil { preferred = try endpoints(offering: MemberContact.clusterCAProtocols) }
        guard let first = preferred.first else {
            throw .refused("the remote \(entry.name) has no address; add it again with `credence remote add`")
        }
        self.init(name: name, endpoint: first, others: Array(preferred.dropFirst()), token: token)
        if entry.authority != nil { serverCertificateEndpoints = plain }
    }

    /// Runs `request` at `endpoint`. If the member certificate is not trusted, as after a CA rotation, nothing was sent, and the
    /// request is repeated with the server certificate.
    package func reach(
        _ endpoint: HTTPEndpoint, _ request: (HTTPEndpoint) async throws(HTTPClientError) -> ClientResponse
    ) async throws(HTTPClientError) -> ClientResponse {
        do throws(HTTPClientError) {
            return try await request(endpoint)
        } catch {
            guard case .tls(.peerNotTrusted) = error else { throw error }
            let target = Self.target(of: endpoint)
            guard let fallback = serverCertificateEndpoints.first(where: { Self.target(of: $0) == target }) else {
                throw error
            }
            return try await request(fallback)
        }
    }

    private static func target(of endpoint: HTTPEndpoint) -> HostPort? {
        guard case .tls(let host, let port, _, _) = endpoint else { return nil }
        return HostPort(host: host, port: port)
    }
}
