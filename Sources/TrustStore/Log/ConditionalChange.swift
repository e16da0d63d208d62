package import Raft

/// A change that can demand that its resource is still at the version that the caller read.
package protocol ConditionalChange: Change {
    /// Nil makes the change unconditional.
    var expectedVersion: LogIndex? { get set }
}

extension ConditionalChange {
    func checkVersion(_ version: LogIndex) throws(CommandRefusal) {
        guard expectedVersion == nil || expectedVersion == version else { throw .resourceChanged }
    }
}

extension CommandRefusal {
    package static var resourceChanged: CommandRefusal {
        CommandRefusal(.versionChanged, "the resource has changed since you read it; read it again, then retry")
    }
}
