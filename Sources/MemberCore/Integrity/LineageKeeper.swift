import Instants
import Raft

/// Maintains the lineage record of one run. A method that returns true has changed the record, which must then be
/// saved.
///
/// A lineage is a counter that only grows, and a random value for the run. Peers remember it, so they recognize an old
/// or second copy of a data directory.
struct LineageKeeper {
    private(set) var record: LineageRecord
    /// The highest counter that is known to be on disk.
    private var durableCounter: UInt64
    private let nonce: UInt64
    /// The counter increases periodically, so that a copy from a minute ago can be distinguished from this run.
    private var growth = Throttle(.seconds(60), waitsFirst: true)
    private var members: Set<MemberID> = []

    /// - Parameters:
    ///   - record: The record must already be durable.
    ///   - nonce: A random value that identifies this run.
    init(_ record: LineageRecord, nonce: UInt64) {
        self.record = record
        durableCounter = record.counter
        self.nonce = nonce
    }

    /// The lineage that this member reports. It never exceeds the durable counter, because a member that restarts with a
    /// lower counter than it once reported is fenced as an old copy.
    var own: Lineage { Lineage(counter: durableCounter, nonce: nonce) }

    mutating func saved(counter: UInt64) { durableCounter = max(durableCounter, counter) }

    mutating func grow(now: MonotonicInstant) -> Bool {
        guard growth.admits(now) else { return false }
        record.counter += 1
        return true
    }

    /// Checks the lineage in a peer's hello. This may change the peer's entry in the record.
    mutating func judge(_ lineage: Lineage, of peer: MemberID) -> PeerLineages.Verdict {
        record.peers.judge(lineage, of: peer)
    }

    mutating func peerGrew(_ peer: MemberID, to counter: UInt64) -> Bool { record.peers.grew(peer, to: counter) }

    mutating func remember(_ removals: [RemovalNote]) -> Bool {
        let hasChanged = record.removals != removals
        record.removals = removals
        return hasChanged
    }

    /// Keeps the first reason.
    mutating func fence(_ reason: String) { record.fenceReason = record.fenceReason ?? reason }

    /// Forgets the members that were removed since the last call, so that the table does not fill up. Other unknown peers
    /// are kept, because a state that was loaded from disk may be older than the record.
    mutating func follow(members current: Set<MemberID>) {
        let removed = members.subtracting(current)
        members = current
        if !removed.isEmpty { record.peers.keep { !removed.contains($0) } }
    }
}
