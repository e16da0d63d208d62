package import JOSE
import Notation
internal import TrustStore

package enum MintError: Error, Equatable, Sendable {
    case invalid(JSONFieldError)
    /// The cluster has no active key of the algorithm asked for, or none at all, that this member could unseal.
    case noActiveKey(JWSAlgorithm?)
    /// The claims make the token longer than any member would accept.
    case tooLarge
    /// The caller has more than `IssuanceTrace.stepsMax` principals above it.
    case traceTooLong
    /// The token would exceed the limits of the role through which it is issued.
    case roleForbids(String)
    case noCluster
    case signingFailed
    /// The newest change is dated ahead of the cluster's time, so whatever is dated now would be refused.
    case logAhead
    /// Every member would refuse the token, for this reason; up to the moment given, in Unix seconds, if that ends.
    case dead(RejectionReason, until: Int64?)
}

extension MintError: CustomStringConvertible {
    package var description: String {
        switch self {
        case .invalid(let error): error.message
        case .noActiveKey(let algorithm?): "there is no active signing key for \(algorithm.rawValue)"
        case .noActiveKey(nil): "there is no active signing key"
        case .tooLarge: "the token would be longer than \(TokenMinter.tokenBytesMax) bytes; request fewer claims, scopes or audiences"
        case .traceTooLong: "the caller's credential was issued through a chain of more than \(IssuanceTrace.stepsMax) principals; use a credential that was issued through the Unix socket"
        case .roleForbids(let message): message
        case .noCluster: "this member has not joined a cluster yet"
        case .signingFailed: "cannot sign the token with the signing key"
        case .logAhead: "clock_unsure: the log's time is ahead of the cluster's time; run `credence cluster set-time`"
        case .dead(_, let end?): "the new token would be rejected, because a revocation covers tokens issued up to \(RFC3339.text(end)); try again after that time"
        case .dead(let reason, nil): "the new token would be rejected by every member (\(reason.rawValue))"
        }
    }
}
