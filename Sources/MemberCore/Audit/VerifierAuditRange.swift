import HashTreeCollections
import Raft
import TrustStore

/// The skipped entries that a verifier copies: those since a restore or a recovery that happened shortly before its join.
///
/// It would have received them if it had followed without a delay. It needs them to compare its log with that of the next
/// successor, and for an export that continues a backup.
enum VerifierAuditRange {
    /// How long after a rebuild a verifier's join counts as following it.
    private static let permanentSeconds: Int64 = 30 * 86_400
    /// Later ephemeral verifiers are ordinary replacements, which must not each copy the log.
    private static let ephemeralSeconds: Int64 = 3_600

    static func of(_ verifier: MemberID, in state: TrustState) -> AuditGaps {
        guard let record = state.members[verifier] else { return .none }
        let since: Int64 = record.joinedAt - (record.isEphemeral ? ephemeralSeconds : permanentSeconds)
        let rebuilds = state.removedMembers.values.filter { $0.isLeftBehind && $0.removedAt >= since }
        guard let first = rebuilds.map(\.index).min() else { return .none }
        // The entry that sets the voters precedes the rebuild.
        return AuditGaps([first.previous...LogIndex.max])
    }
}
