import Raft
import TrustStore

/// What a successor tells a previous verifier that may join it. A successor is a cluster that a restore or a recovery
/// has created from the verifier's cluster.
struct FollowOffer: Equatable, Sendable {
    /// How long after a rebuild its previous verifiers can join without an operator.
    static let seconds: Int64 = 30 * 86_400
    /// An ephemeral verifier has its own token, and never waits for an operator.
    static let forEphemeralVerifier = FollowOffer(
        commonIndex: .zero, commonChain: nil, discardThrough: SettlePreviousMembers.allEntries)

    /// The last entry that both logs can have.
    let commonIndex: LogIndex
    /// The successor's chain hash at `commonIndex`. Nil if the successor's audit log starts later.
    let commonChain: [UInt8]?
    /// The operator has agreed to lose the verifier's log entries up to this index. Zero means none.
    let discardThrough: LogIndex
    /// Set once the verifier has reported that it would lose no revocations.
    var joinToken: String?
}
