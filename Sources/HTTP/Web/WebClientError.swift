package import Crypto
package import EventLoop
package import TLS

/// Why an external server returned no usable response. The descriptions include nothing from the response except its
/// status.
package enum WebClientError: Error, Equatable, Sendable {
    /// The server's certificate was rejected. The request was not sent.
    case certificate(ServerCertificateFlaw)
    /// The TLS handshake failed for another reason. The request was not sent.
    case tls(TLSError)
    /// The name did not resolve, or the connection was refused or timed out. The request was not sent.
    case unreachable(EventLoopError)
    /// The complete response did not arrive in time.
    case timedOut(after: Duration)
    case connectionLost
    case tooLarge(bytesMax: Int)
    /// The response is not valid HTTP.
    case malformedResponse(HTTPParseError)
    /// The server returned a redirect, and this request does not follow redirects.
    case redirected(status: Int)
    /// A redirect leads to another origin, or there are too many.
    case redirectNotFollowed
    /// The target of a redirect breaks this rule for URLs.
    case redirectRejected(rule: String)
    case compressed
    /// The response has an unexpected status.
    case status(Int)
    /// The request cannot be encoded as HTTP.
    case invalidRequest
}

extension WebClientError {
    /// Whether the server may only be offline or busy, so that a retry can succeed.
    package var mayPass: Bool {
        switch self {
        case .unreachable, .timedOut, .connectionLost: true
        case .status(let status): status >= 500 || status == 429
        default: false
        }
    }
}

extension WebClientError: CustomStringConvertible {
    /// Worded to follow the server's name and a colon.
    package var description: String {
        switch self {
        case .certificate(.otherName):
            "the server's certificate is for a different host name; use a name that the certificate lists"
        case .certificate(.unknownAuthority):
            "the server's certificate is not issued by a trusted CA; pass the CA certificate with --ca"
        case .certificate(.expired): "the server's certificate has expired; the server's operator must renew it"
        case .certificate(.notYetValid): "the server's certificate is not valid yet; check this machine's clock"
        case .certificate(.refused(let reason)): "the server's certificate was rejected: \(reason)"
        // RFC 8446 §6.2: alert 70 is protocol_version.
        case .tls(.noCommonVersion), .tls(.alertReceived(70)): "the server supports neither TLS 1.3 nor TLS 1.2"
        case .tls(let error): "the TLS connection failed: \(error)"
        case .unreachable(let error): "\(error)"
        case .timedOut(let timeout): "no complete response within \(timeout.components.seconds) s"
        case .connectionLost: "the server closed the connection before its response was complete"
        case .tooLarge(let bytesMax): "the response is larger than \(bytesMax) bytes"
        case .malformedResponse(let error): "the response is not valid HTTP: \(error.responseDescription)"
        case .redirected(let status):
            "the server returned a redirect (status \(status)), and redirects are not followed; use the final URL"
        case .redirectNotFollowed:
            "the server redirects to another origin, or more than \(WebClient.redirectsMax) times; set the issuer's --discovery-url to the final URL"
        case .redirectRejected(let rule): "the server redirects to a URL that is not allowed: it \(rule)"
        case .compressed: "the server compressed its response although the request has Accept-Encoding: identity"
        case .status(let status): "the server returned status \(status)"
        case .invalidRequest: "the request cannot be encoded as HTTP"
        }
    }
}
