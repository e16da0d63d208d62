import HTTP
import HTTPTypes
import Raft
import TrustStore

/// `ETag` and `If-Match` for a resource whose version is the log index of its last change.
struct VersionCondition {
    /// The version that the log must still find when it applies the change. Nil makes the change unconditional.
    let expected: LogIndex?

    /// Fails unless `If-Match` is absent or names this version.
    init(_ exchange: Exchange, version: LogIndex) throws(Problem) {
        expected = try exchange.expectedVersion(of: version)
        guard expected == nil || expected == version else { throw .resourceChanged }
    }

    static func tag(_ version: LogIndex) -> String { "\"\(version.rawValue)\"" }

    func applied(to change: any Change) -> any Change {
        guard var conditional = change as? any ConditionalChange else { return change }
        conditional.expectedVersion = expected
        return conditional
    }
}

extension Exchange {
    /// For a resource whose `ETag` is a hash. Throws if `If-Match` names other tags only.
    ///
    /// - Returns: Whether the request is conditional.
    @discardableResult func requireMatch(of tag: @autoclosure () -> String) throws(Problem) -> Bool {
        guard let condition: String = ifMatch, condition != "*" else { return false }
        let current: String = tag()
        // Incus clients omit the quotes.
        guard EntityTag.matches(condition, current) || "\"\(condition)\"" == current else { throw .resourceChanged }
        return true
    }

    /// Checks `If-Match`, and makes the log repeat the comparison.
    func conditional(_ change: any ConditionalTokenChange, on token: NamedTokenRecord) throws(Problem) -> any Change {
        var conditional: any ConditionalTokenChange = change
        do throws(Problem) {
            guard try requireMatch(of: token.entityTag) else { return change }
            conditional.expectedValues = token.editableValues
            return conditional
        } catch {
            // An earlier attempt of this request may have changed the token. The log then repeats its outcome, and
            // otherwise rejects these values, which no token has.
            conditional.expectedValues = [0]
            guard try requestID != nil else { throw error }
            return conditional
        }
    }
}

extension NamedTokenRecord {
    var entityTag: String { EntityTag.of(editableValues) }
}

extension Problem {
    fileprivate static var resourceChanged: Problem {
        Problem(.preconditionFailed, CommandRefusal.resourceChanged.message)
    }
}
