import Raft

/// What a successor tells a previous verifier that may join it.
struct FollowOffer: Equatable, Sendable {
    /// How long after a rebuild its previous verifiers can join without an operator.
    static let seconds: Int64 = 30 * 86_400

    /// The last entry that both logs can have.
    let commonIndex: LogIndex
    /// Nil if the successor's audit log starts later.
    let commonChain: [UInt8]?
    /// See `RemovedMemberRecord.discardThrough`.
    let discardThrough: LogIndex
    /// Set once the verifier has reported that it would lose no revocations.
    var joinToken: String?
}
