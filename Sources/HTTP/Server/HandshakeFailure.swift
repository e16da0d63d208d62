package import EventLoop
internal import TLS

/// A TLS handshake that a client started and that did not complete.
package struct HandshakeFailure: Sendable {
    /// The raw values are metric labels.
    package enum Cause: String, CaseIterable, Sendable {
        case protocolVersion = "protocol_version"
        case applicationProtocol = "application_protocol"
        /// The client rejected the server's certificate.
        case serverCertificate = "server_certificate"
        /// The server rejected the client's certificate.
        case clientCertificate = "client_certificate"
        case notTLS = "not_tls"
        case untrustedProxy = "untrusted_proxy"
        case invalidProxyHeader = "invalid_proxy_header"
        /// The member had no time for the handshake.
        case overloaded
        case timeout, closed, other
    }

    package let cause: Cause
    package let client: SocketAddress?
    /// OpenSSL's description, if there is one. It never contains the client's bytes.
    package let detail: String?
}

extension HandshakeFailure.Cause {
    init(_ error: TLSError) {
        self =
            switch error {
            // RFC 8446 §6.2: alert 70 is protocol_version.
            case .noCommonVersion, .alertReceived(70): .protocolVersion
            case .noCommonProtocol: .applicationProtocol
            // RFC 8446 §6.2: the alerts from bad_certificate to certificate_unknown, and unknown_ca.
            case .alertReceived(42...46), .alertReceived(48): .serverCertificate
            case .peerNotTrusted: .clientCertificate
            case .truncated, .sessionEnded: .closed
            case .alertReceived, .protocolViolation, .unusableIdentity, .inputNotRead, .library: .other
            }
    }
}
