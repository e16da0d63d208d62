import JOSE
import Raft
import TrustStore

/// A change from the log, for an operator to review.
package struct LoggedChange: Sendable, Equatable {
    package let index: UInt64
    /// Unix seconds.
    package let time: Int64
    package let actor: String
    /// The same for all entries of one request.
    package let request: String?
    package let summary: String

    init(_ command: Command, at index: LogIndex) {
        self.index = index.rawValue
        time = command.stampedAtMilliseconds / 1_000
        actor = command.actor.id
        request = command.actor.request
        summary = "\(command.kind.name) \(JSON.object(command.change.summary).encodedString)"
    }
}
