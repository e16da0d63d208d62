package import Raft
package import TrustStore

/// What `AuditBackfill` asks of the disk.
package enum AuditWork: Equatable, Sendable {
    /// Reads the page that ends with the last entry of the range. The result is `AuditEvent.read`.
    case read(ClosedRange<LogIndex>, for: MemberID)
    /// Verifies a page and adds it to the archive. The result is `AuditEvent.stored` or `AuditEvent.notStored`.
    case store(AuditRun)
}

/// What the disk reports to `AuditBackfill`.
package enum AuditEvent: Equatable, Sendable {
    /// `wanted` omits the entries that this member's retention would delete.
    case gapsChanged(AuditGaps, wanted: AuditGaps)
    /// The page is nil if it could not be read.
    case read(AuditRun?, for: MemberID)
    case stored
    case notStored(reason: String)
}

/// The audit log entries that would leave the cluster with a member.
package struct AuditLoss: Equatable, Sendable {
    package let entries: AuditGaps
    /// False if that member, or one that remains, is offline or has not reported which entries it has.
    package let isCertain: Bool
}
