import EventLoop
import Raft

/// This run's lineage and what it has seen of others', and when the file must be written (docs/consensus.md §10). A pure
/// value.
struct LineageKeeper {
    var file: LineageFile
    private let nonce: UInt64
    /// So that a copy that is a minute old is told from this run.
    private var growth = Throttle(.seconds(60), waitsFirst: true)
    /// Of the newest membership that was looked at.
    private var members: Set<MemberID> = []

    /// - Parameter nonce: random.
    init(_ file: LineageFile, nonce: UInt64) { (self.file, self.nonce) = (file, nonce) }

    /// What this member says of itself: never more than its disk remembers, because a member that comes back with less
    /// than it once said is taken for an old copy, and shut out.
    var own: Lineage { Lineage(counter: file.durableCounter, nonce: nonce) }

    /// - Returns: whether the file must be written.
    mutating func grow(now: MonotonicInstant) -> Bool {
        guard growth.admits(now) else { return false }
        file.grow()
        return true
    }

    /// Who is removed comes back with a new id or not at all; without this their number would grow until the table is full.
    /// Only whom this member saw go: a state that came from the disk may be older than what was seen of others.
    mutating func follow(members present: Set<MemberID>) {
        let removed = exchange(&members, with: present).subtracting(present)
        if !removed.isEmpty { file.peers.keep { !removed.contains($0) } }
    }
}
