#if AsyncHTTPClient
    import AsyncHTTPClient
    import NIOCore
    import NIOPosix
    import NIOSSL

    #if canImport(FoundationEssentials)
        import FoundationEssentials
    #else
        import Foundation
    #endif

    /// The connections that were opened with one set of CAs. They are closed when the pool is deallocated.
    final class ConnectionPool: Sendable {
        private static let connectionsPerMemberMax = 64
        /// BoringSSL's default list lacks P-521 and Ed25519, which a member's server certificate can use.
        private static let signatureAlgorithms: [SignatureAlgorithm] = [
            .ecdsaSecp256R1Sha256, .ecdsaSecp384R1Sha384, .ecdsaSecp521R1Sha512, .ed25519, .rsaPssRsaeSha256,
            .rsaPssRsaeSha384, .rsaPssRsaeSha512, .rsaPkcs1Sha256, .rsaPkcs1Sha384, .rsaPkcs1Sha512,
        ]

        let tlsConfiguration: TLSConfiguration
        /// The CAs that replace those of the TLS configuration, if any.
        let authorities: [NIOSSLCertificate]?
        private let client: HTTPClient

        init(_ tlsConfiguration: TLSConfiguration, authorities: [NIOSSLCertificate]?) {
            self.tlsConfiguration = tlsConfiguration
            self.authorities = authorities
            var tls: TLSConfiguration = tlsConfiguration
            if let authorities { tls.trustRoots = .certificates(authorities) }
            tls.verifySignatureAlgorithms = tls.verifySignatureAlgorithms ?? Self.signatureAlgorithms
            var configuration = HTTPClient.Configuration(tlsConfiguration: tls, redirectConfiguration: .disallow)
            configuration.httpVersion = .http1Only
            configuration.connectionPool.concurrentHTTP1ConnectionsPerHostSoftLimit = Self.connectionsPerMemberMax
            // A refused connection must fail immediately, so that the client can try the next member.
            configuration.connectionPool.retryConnectionEstablishment = false
            // The default on Apple platforms is Network.framework, where a client certificate stops the process.
            client = HTTPClient(eventLoopGroup: MultiThreadedEventLoopGroup.singleton, configuration: configuration)
        }

        deinit {
            let _: EventLoopFuture<Void> = client.shutdown()
        }

        /// Throws `MemberResponse.Unusable` if the request was certainly not sent.
        func execute(_ request: HTTPClientRequest) async throws -> HTTPClientResponse {
            do {
                // The client enforces its timeouts by cancelling the task, so the request needs no deadline.
                return try await client.execute(request, deadline: .distantFuture)
            } catch let error where Self.isUntrustedCertificate(error) {
                throw MemberResponse.Unusable(
                    description: "the server certificate is not trusted, so check the CA and the host name: \(error)",
                    changedNothing: true, isUntrusted: true)
            } catch let error where Self.isConnectionFailure(error) {
                throw MemberResponse.Unusable(description: "cannot connect: \(error)", changedNothing: true)
            }
        }

        private static func isUntrustedCertificate(_ error: any Error) -> Bool {
            if let error = error as? NIOSSLExtraError { return error == .failedToValidateHostname }
            guard case .handshakeFailed(let cause)? = error as? NIOSSLError else { return false }
            // NIOSSL exposes BoringSSL's reason only as text.
            return "\(cause)".firstRange(of: "CERTIFICATE_VERIFY_FAILED") != nil
        }

        private static func isConnectionFailure(_ error: any Error) -> Bool {
            if case .handshakeFailed? = error as? NIOSSLError { return true }
            if let error = error as? IOError {
                return [POSIXErrorCode.ECONNREFUSED.rawValue, POSIXErrorCode.ENOENT.rawValue].contains(error.errnoCode)
            }
            if let error = error as? HTTPClientError { return [.connectTimeout, .tlsHandshakeTimeout].contains(error) }
            return error is NIOConnectionError
        }
    }
#endif
