#if AsyncHTTPClient
    import AsyncHTTPClient
    public import HTTPTypes
    import NIOCore
    import NIOHTTP1
    public import NIOSSL
    import Synchronization

    #if canImport(FoundationEssentials)
        public import FoundationEssentials
    #else
        public import Foundation
    #endif

    /// A transport that uses AsyncHTTPClient. It closes its connections when it is deallocated.
    ///
    /// ``CredenceClient/init(members:trust:credentials:configuration:)`` creates one for you. Create it yourself to
    /// present a client certificate.
    public final class AsyncHTTPClientTransport: CredenceTransport {
        private static let responseBytesMax = 32 << 20
        /// The CAs are read again after this time, so that a CA that was removed from the file is no longer trusted.
        private static let reloadInterval: Duration = .seconds(1)

        private struct State {
            var pool: ConnectionPool
            var loadedAt: ContinuousClock.Instant = .now
        }

        /// Nil if the CAs come from the TLS configuration. They are never reloaded then.
        private let trust: CredenceClient.Trust?
        private let state: Mutex<State>

        /// Creates a transport with its own connection pool on SwiftNIO's shared event loops.
        public init(tlsConfiguration: TLSConfiguration) {
            trust = nil
            state = Mutex(State(pool: ConnectionPool(tlsConfiguration, authorities: nil)))
        }

        /// Creates a transport that takes its CAs from `trust`, and follows changes to a CA file.
        public init(tlsConfiguration: TLSConfiguration, trust: CredenceClient.Trust) throws {
            let authorities: [NIOSSLCertificate]?
            do {
                authorities = try trust.load()
            } catch {
                throw CredenceError(.invalidConfiguration, "cannot read the CA certificates as PEM: \(error)")
            }
            self.trust = trust
            state = Mutex(State(pool: ConnectionPool(tlsConfiguration, authorities: authorities)))
        }

        /// Sends the request and collects a response of up to 32 MiB.
        public func send(
            _ request: HTTPRequest, body: Data?, to member: CredenceClient.Address
        ) async throws -> (HTTPResponse, Data) {
            let pool: ConnectionPool = currentPool(reloadingAfter: Self.reloadInterval)
            do {
                return try await send(request, body: body, to: member, through: pool)
            } catch let failure as MemberResponse.Unusable where failure.isUntrusted {
                // The CA file may have just changed. The request was not sent, so it is safe to repeat with the new
                // CAs.
                let reloaded: ConnectionPool = currentPool(reloadingAfter: .zero)
                guard reloaded !== pool else { throw failure }
                return try await send(request, body: body, to: member, through: reloaded)
            }
        }

        /// Reloads the CAs if `interval` has passed, and replaces the pool if they have changed. A file that cannot be
        /// read may be in the middle of being replaced, so the previous CAs stay in effect.
        private func currentPool(reloadingAfter interval: Duration) -> ConnectionPool {
            state.withLock { state in
                guard let trust, state.loadedAt.duration(to: .now) >= interval else { return state.pool }
                state.loadedAt = .now
                if let authorities = try? trust.load(), !authorities.isEmpty, authorities != state.pool.authorities {
                    state.pool = ConnectionPool(state.pool.tlsConfiguration, authorities: authorities)
                }
                return state.pool
            }
        }

        private func send(
            _ request: HTTPRequest, body: Data?, to member: CredenceClient.Address, through pool: ConnectionPool
        ) async throws -> (HTTPResponse, Data) {
            // The pool closes its connections when it is deallocated.
            defer { withExtendedLifetime(pool) {} }
            let origin: String = member.socketPath.map { "http+unix://\(PercentEncoding.encode($0))" } ?? "\(member)"
            var outgoing = HTTPClientRequest(url: origin + (request.path ?? "/"))
            outgoing.method = HTTPMethod(rawValue: request.method.rawValue)
            outgoing.headers.add(name: "Host", value: member.authority)
            for field in request.headerFields { outgoing.headers.add(name: field.name.rawName, value: field.value) }
            outgoing.body = body.map { .bytes(ByteBuffer(bytes: $0)) }

            let incoming = try await pool.execute(outgoing)
            let content: ByteBuffer = try await incoming.body.collect(upTo: Self.responseBytesMax)
            // `HTTPResponse.Status` traps for a code above 999.
            var response = HTTPResponse(status: HTTPResponse.Status(code: Int(min(incoming.status.code, 999))))
            for (name, value) in incoming.headers {
                if let name = HTTPField.Name(name) { response.headerFields.append(HTTPField(name: name, value: value)) }
            }
            return (response, Data(content.readableBytesView))
        }
    }
#endif
