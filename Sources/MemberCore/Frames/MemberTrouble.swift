/// A condition of a member that is online, which the other members cannot observe themselves.
package enum MemberTrouble: UInt8, CaseIterable, Sendable {
    /// It cannot write its log, usually because its disk is full.
    case storage = 1
    /// Its disk lost acknowledged entries, and it does not vote until it has them again.
    case recovering = 2
    /// It is quarantined. It still replicates and votes.
    case outOfService = 3
    /// A write has been pending for more than an election timeout.
    case slowDisk = 4
    /// It is about to stop. The cluster's status does not show this.
    case stopping = 5
    /// A write has been pending for so long that the member helps to commit nothing (`DiskPace.stalled`).
    case stalledDisk = 6

    /// Whether the member still counts toward a quorum.
    var supportsQuorum: Bool { self == .outOfService || self == .slowDisk }

    /// Returns nil if this member has no trouble.
    init?(_ context: MemberContext, isRecovering: Bool) {
        if context.storageTrouble != nil {
            self = .storage
        } else if isRecovering {
            self = .recovering
        } else if context.stopAnnouncements > 0 {
            self = .stopping
        } else if context.diskPace == .stalled {
            self = .stalledDisk
        } else if context.lifecycle.isQuarantined {
            self = .outOfService
        } else if context.diskPace != .normal {
            self = .slowDisk
        } else {
            return nil
        }
    }
}
