package import Crypto
package import HTTP
package import Tokens
import TrustStore

/// Why a CRL was not fetched, or not put in force. The texts hold nothing of what the server sent but its status.
package enum RevocationListFetchError: Error, Equatable, Sendable {
    case noAuthority
    case noURL
    /// Somebody else is at it.
    case underWay
    case server(WebClientError)
    case authorityUnreadable
    case unfit(RevocationListError)
    case notComplete
    case notDelta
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
        case .server(.certificate(.unknownAuthority)): "the server's certificate is not issued by a trusted CA; pass the CA certificate with --crl-ca"
        case .server(.redirectNotFollowed): "the server redirects more than \(WebClient.redirectsMax) times; use the final URL"
        case .server(let error): "\(error)"
        case .authorityUnreadable: "a stored CA certificate cannot be read"
        case .unfit(let error): isUnsupportedSource ? "\(error)" : "the CRL was rejected: \(error)"
        case .notComplete: "it is a delta CRL; use the URL of the complete CRL, which names the location of its delta CRLs"
        case .notDelta: "the CRL was rejected: it is not a delta CRL"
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
        case .server, .authorityUnreadable, .unfit, .notComplete, .notDelta, .refused: true
        case .notCommitted(.refused(let refusal)): refusal.code != .revocationListUnknown
        case .noAuthority, .noURL, .underWay, .notCommitted, .noThread: false
        }
    }

    /// True if the URL leads to another issuer's CRL, or to a kind of revocation data that is not supported, so that no retry can help.
    package var isUnsupportedSource: Bool {
        switch self {
        case .unfit(.ocsp), .unfit(.indirect), .unfit(.partial), .unfit(.wrongIssuer), .notComplete: true
        default: false
        }
    }
}
