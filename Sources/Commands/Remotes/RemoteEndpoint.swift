import EventLoop
import HTTP
import TLS

/// Where a member is reached over TLS, and by what it is recognised.
enum RemoteEndpoint {
    static func of(_ address: String, _ identity: TLSIdentity?, _ verification: PeerVerification, offering protocols: [String] = ["http/1.1"]) throws(CommandFailure) -> HTTPEndpoint {
        let target: HostPort
        do throws(EventLoopError) {
            target = try HostPort(parsing: ConnectionOptions.hostPort(address))
        } catch {
            throw .usage("\(Table.printable(address)) is not a valid address; use https://HOST:PORT, HOST:PORT or HOST")
        }
        do throws(TLSError) {
            let context = try TLSContext.client(identity: identity, alpn: protocols, verification: verification)
            return .tls(host: target.host, port: target.port, context, serverName: nil)
        } catch {
            throw .refused("cannot set up TLS: \(error)")
        }
    }
}
