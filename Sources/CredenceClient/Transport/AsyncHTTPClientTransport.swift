#if AsyncHTTPClient
    import AsyncHTTPClient
    public import HTTPTypes
    import NIOCore
    import NIOHTTP1
    public import NIOSSL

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
        private static let connectionsPerMemberMax = 64

        private let client: HTTPClient

        /// Creates a transport with its own connection pool on SwiftNIO's shared event loops.
        public init(tlsConfiguration: TLSConfiguration) {
            var configuration = HTTPClient.Configuration(
                tlsConfiguration: tlsConfiguration, redirectConfiguration: .disallow)
            configuration.httpVersion = .http1Only
            configuration.connectionPool.concurrentHTTP1ConnectionsPerHostSoftLimit = Self.connectionsPerMemberMax
            // A refused connection must fail immediately, so that the client can try the next member.
            configuration.connectionPool.retryConnectionEstablishment = false
            configuration.networkFrameworkWaitForConnectivity = false
            client = HTTPClient(configuration: configuration)
        }

        deinit {
            let _: EventLoopFuture<Void> = client.shutdown()
        }

        /// Sends the request and collects a response of up to 32 MiB.
        public func send(
            _ request: HTTPRequest, body: Data?, to member: CredenceClient.Address
        ) async throws -> (HTTPResponse, Data) {
            let origin: String = member.socketPath.map { "http+unix://\(PercentEncoding.encode($0))" } ?? "\(member)"
            var outgoing = HTTPClientRequest(url: origin + (request.path ?? "/"))
            outgoing.method = HTTPMethod(rawValue: request.method.rawValue)
            outgoing.headers.add(name: "Host", value: member.authority)
            for field in request.headerFields { outgoing.headers.add(name: field.name.rawName, value: field.value) }
            outgoing.body = body.map { .bytes(ByteBuffer(bytes: $0)) }

            let incoming = try await client.execute(outgoing, deadline: .distantFuture)
            let content: ByteBuffer = try await incoming.body.collect(upTo: Self.responseBytesMax)
            var response = HTTPResponse(status: HTTPResponse.Status(code: Int(min(incoming.status.code, 999))))
            for (name, value) in incoming.headers {
                if let name = HTTPField.Name(name) { response.headerFields.append(HTTPField(name: name, value: value)) }
            }
            return (response, Data(content.readableBytesView))
        }
    }
#endif
