import Crypto
package import HTTP
import TrustStore

/// Why a CRL was not fetched, or not put in force. The texts hold nothing of what the server sent but its status.
package enum RevocationListFetchError: Error, Equatable, Sendable {
    case noAuthority
    case noURL
    /// Somebody else is at it.
    case underWay
    case server(HTTPClientError)
    case timedOut(seconds: Int64)
    case status(Int)
    /// What came is no list to put in force.
    case refused(RevocationListRefusal)
    /// The log did not take it.
    case notCommitted(ProposeError)
    /// No thread to fetch on.
    case noThread
}

extension RevocationListFetchError: CustomStringConvertible {
    package var description: String {
        switch self {
        case .noAuthority: "the authority was removed during the fetch"
        case .noURL: "the authority has no crl_url"
        case .underWay: "the CRL is already being fetched"
        case .server(.unreachable(let reason)): "cannot reach the server: \(reason)"
        case .server(.timedOut): "the server did not respond in time"
        case .timedOut(let seconds): "the server did not send the complete CRL within \(seconds) s"
        case .server(.connectionLost): "the server closed the connection early"
        case .server(.malformedResponse(.bodyTooLarge)): "the response is larger than \(RevocationList.derBytesMax) bytes"
        case .server(.malformedResponse(let error)): "the server's response is not valid HTTP: \(error)"
        case .server(.invalidRequest): "crl_url cannot be turned into a valid HTTP request"
        case .server(.tls(let error)): "\(error)"
        case .status(let code) where (300..<400).contains(code): "the server returned status \(code); redirects are not followed, so set crl_url to the final URL"
        case .status(let code): "the server returned status \(code)"
        case .refused(let refusal): "the CRL was rejected: \(refusal)"
        case .notCommitted(.refused(let refusal)): "the CRL was rejected: \(RefusalWording.text(for: refusal))"
        case .notCommitted(let error): "cannot commit the CRL: \(error)"
        case .noThread: "this member has no capacity for another fetch; try again"
        }
    }
}

extension RevocationListFetchError {
    /// False if the cause is this member's own condition, or another import that took this one's place.
    package var concernsSource: Bool {
        switch self {
        case .server, .timedOut, .status, .refused: true
        case .notCommitted(.refused(let refusal)): refusal.code != .revocationListUnknown
        case .noAuthority, .noURL, .underWay, .notCommitted, .noThread: false
        }
    }
}
