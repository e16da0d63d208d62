package import Raft

/// The cluster as one member sees it, for `cluster status`.
package struct ClusterStatus: Equatable, Sendable {
    package let leader: MemberID?
    package let term: Term
    package let commitIndex: LogIndex
    package let appliedIndex: LogIndex
    /// What commands may be in the log.
    package let featureLevel: Int64
    /// Why this member left the log, if it did.
    package let haltedReason: String?
    /// Why this member is out of service although its log goes on, if so.
    package let quarantine: String?
    /// Why the log cannot be written here at the moment, if so.
    package let storageTrouble: String?
    /// Nil when this member does not know it.
    package let clusterTimeMilliseconds: Int64?
    /// Of the newest change that took effect here, or an earlier one that was dated later.
    package let logTimeMilliseconds: Int64
    /// Its disk lost what it had acknowledged; until that is back it does not vote.
    package let isRecovering: Bool
    /// The snapshot that is on its way to this member.
    package let snapshot: SnapshotProgress?
    /// By name.
    package var members: [MemberStatus]
}

package struct MemberStatus: Equatable, Sendable {
    package enum Role: String, Sendable { case voter, replica, verifier }
    package enum State: String, Sendable { case online, offline }

    package let id: MemberID
    package let name: String
    package let role: Role
    package let isLeader: Bool
    package let state: State
    package let appliedIndex: LogIndex?
    /// The snapshot on its way there, as the leader and the member itself know it.
    package let snapshot: SnapshotProgress?
    /// Entries it has still to apply, measured against what this member knows to be committed.
    package let lag: UInt64?
    /// Milliseconds since its view was provably current.
    package let ageMilliseconds: UInt64?
    package let version: String?
    /// Its wall clock less this member's, as of its last report; includes the way here.
    package let clockSkewMilliseconds: Int64?
    /// Its wall clock less the cluster's time, likewise.
    package let clockErrorMilliseconds: Int64?
    package let addresses: [String]
    /// The driver fills this in, because the core does not parse certificates.
    package var certificateExpiresAt: Int64?
    /// Milliseconds since its last report; zero for this member.
    package let lastContactMilliseconds: UInt64?
    /// By name, the other members that it has heard lately; nil where it does not say so.
    package let hears: [String]?
    package let judged: JudgedTotals?
    /// When it last reported the use of credentials to a leader, in Unix seconds.
    package var useReportedAt: Int64?
    /// Nil if it has none, is offline, or does not report it.
    package var trouble: MemberTrouble?
    /// The name of the voter in between, if this member reaches it only on a detour.
    package var reachedThrough: String?
    /// Whether this member ignores it, because it does not support the lowest feature level that serves.
    package var isUnsupported: Bool = false
}
