import Cluster
import EventLoop
import HTTP
import Intake
import TLS

/// Everything a server listens on, found out before it starts.
struct ListenAddresses: Sendable {
    /// As the operator wrote it.
    let listen: String
    private(set) var tls: SocketAddress
    let socketPath: String
    private(set) var loopback: [SocketAddress]

    /// The group may use the socket: who may do what there is decided by the peer's credentials.
    static let socketMode: UInt32 = 0o660

    init(_ options: ServerOptions, on loop: EventLoop) async throws(ServerError) {
        listen = options.listen
        tls = try await Self.resolve(options.listen, on: loop)
        socketPath = MemberContact.socketPath(dataDirectory: options.member.dataDirectory)
        guard socketPath.utf8.count <= SocketAddress.unixPathBytesMax else { throw .socketPathTooLong(socketPath) }
        loopback =
            options.loopbackPort.map { port in
                [.loopback(port: port), .ipv6(IPv6Host(high: 0, low: 1), port: port)]
            } ?? []
    }

    /// The address on which the TLS listener would open. Nil if the text cannot be resolved.
    static func usableAddress(for text: String, on loop: EventLoop) async -> SocketAddress? {
        guard let address = try? await resolve(text, on: loop) else { return nil }
        guard let failure = await failure(on: address, loop) else { return address }
        return withoutIPv6(address, failure) ?? address
    }

    private static func resolve(_ text: String, on loop: EventLoop) async throws(ServerError) -> SocketAddress {
        let target: HostPort
        do throws(EventLoopError) {
            target = try HostPort(parsing: text)
        } catch {
            throw .resolve(address: text, reason: "use HOST:PORT, for example 0.0.0.0:8443 or [::]:8443")
        }
        if let address = SocketAddress(target) { return address }
        do {
            guard let address = try await loop.resolve(host: target.host, port: target.port).first else {
                throw EventLoopError.nameNotResolved(host: target.host, reason: "the name has no address")
            }
            return address
        } catch {
            throw .resolve(address: text, reason: "\(error)")
        }
    }

    /// Listens without sharing the port and stops at once. The listeners proper share their ports
    /// between loops, and would silently share them with a forgotten server as well.
    ///
    /// Where there is no IPv6, what can do without it does from here on.
    mutating func probe(on loop: EventLoop, withTLS: Bool) async throws(ServerError) {
        if withTLS, let failure = await Self.failure(on: tls, loop) {
            guard let other = Self.withoutIPv6(tls, failure) else { throw .listen(address: "\(tls)", failure) }
            if let failure = await Self.failure(on: other, loop) { throw .listen(address: "\(other)", failure) }
            tls = other
        }
        for address in loopback {
            guard let failure = await Self.failure(on: address, loop) else { continue }
            guard Self.isMissing(failure) else { throw .listen(address: "\(address)", failure) }
            loopback.removeAll { $0 == address }
        }
    }

    /// Nil when one can listen there.
    private static func failure(on address: SocketAddress, _ loop: EventLoop) async -> EventLoopError? {
        await onLoop(loop) {
            do throws(EventLoopError) {
                try StreamListener.listen(on: address, loop: loop) { $0.close() }.close()
                return nil
            } catch {
                return error
            }
        }
    }

    /// All addresses of the machine are those of IPv4 where the kernel has no others (`ipv6.disable=1`). Nothing else takes the
    /// place of an address that was meant.
    static func withoutIPv6(_ address: SocketAddress, _ failure: EventLoopError) -> SocketAddress? {
        guard case .addressFamilyNotSupported = failure, case .ipv6(IPv6Host(high: 0, low: 0), let port) = address else { return nil }
        return .ipv4(IPv4Host(bits: 0), port: port)
    }

    /// A machine without IPv6 has no ::1 to listen on, and nobody can ask there.
    private static func isMissing(_ failure: EventLoopError) -> Bool {
        switch failure {
        case .addressNotAvailable, .addressFamilyNotSupported: true
        default: false
        }
    }

    private static func onLoop<T: Sendable>(_ loop: EventLoop, _ body: @escaping @Sendable () -> T) async -> T {
        await withCheckedContinuation { continuation in
            loop.execute { continuation.resume(returning: body()) }
        }
    }

    /// - Parameter context: nil for a verifier, which offers the network nothing.
    /// - Returns: where the TLS listener is, or else the one that services use.
    func open(on server: HTTPServer, tls context: TLSContext?) async throws(ServerError) -> SocketAddress {
        // A script that has seen /readyz succeed on a port uses the socket next.
        let socket = try await Self.listen(.unix(path: socketPath, mode: Self.socketMode), socketPath, on: server)
        var address = loopback.first
        if let context { address = try await Self.listen(.tls(tls, context), "\(tls)", on: server) }
        for address in loopback { _ = try await Self.listen(.clear(address), "\(address)", on: server) }
        return address ?? socket
    }

    private static func listen(
        _ listener: HTTPListener, _ name: String, on server: HTTPServer
    ) async throws(ServerError) -> SocketAddress {
        do throws(EventLoopError) {
            return try await server.listen(listener)
        } catch {
            throw .listen(address: name, error)
        }
    }
}
