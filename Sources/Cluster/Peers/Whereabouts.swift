import EventLoop
import Raft

/// Where this member and the others are reached, besides what is on record. A pure value.
struct Whereabouts {
    /// What this member was told, or what follows from where it listens: for peers that look for it.
    let own: [String]
    /// Where members may be, as the operator says.
    let hints: [String]
    /// Where members said that they are reached, on a connection of theirs.
    var told: [MemberID: [String]] = [:]

    /// False when `own` is a guess, which must not replace the record.
    private let announces: Bool
    private var announcements = Throttle(.seconds(2))
    private var announcedTo: MemberID?

    init(own: [String], announces: Bool, hints: [String]) {
        self.own = own
        self.announces = announces
        self.hints = hints
    }

    /// What to put on record now, if anything. A new leader is told at once: the next machine may move any moment.
    mutating func announcement(onRecord: [String], leader: MemberID?, now: MonotonicInstant) -> [String]? {
        guard announces, onRecord != own else { return nil }
        if leader != nil, leader != announcedTo { announcements.reset() }
        guard announcements.admits(now) else { return nil }
        announcedTo = leader
        return own
    }
}
