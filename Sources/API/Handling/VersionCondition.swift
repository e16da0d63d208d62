import HTTP
import HTTPTypes
import Raft
import TrustStore

/// `ETag` and `If-Match` for a resource whose version is the log index of its last change.
struct VersionCondition {
    /// The version that the log must still find when it applies the change. Nil makes the change unconditional.
    private let expected: LogIndex?

    /// Fails unless `If-Match` is absent or names this version. Older members cannot repeat the comparison in the log, so in a
    /// mixed cluster only this check is made.
    init(_ exchange: Exchange, version: LogIndex) throws(Problem) {
        let demanded: LogIndex? = try exchange.expectedVersion(of: version)
        guard demanded == nil || demanded == version else {
            throw Problem(.preconditionFailed, "the resource has changed since you read it; read it again, then retry")
        }
        let logCanCompare = exchange.state.featureLevel >= ChangeIssuer.conditionLevel
        expected = logCanCompare ? demanded : nil
    }

    static func tag(_ version: LogIndex) -> String { "\"\(version.rawValue)\"" }

    func applied(to change: any Change) -> any Change {
        guard var conditional = change as? any ConditionalChange else { return change }
        conditional.expectedVersion = expected
        return conditional
    }
}
