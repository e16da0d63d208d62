import Instants
import Notation
import Raft

/// Records, for recent entries, when each member was first known to have applied them.
struct AppliedTimes {
    /// The moment at which a member was first known to have applied all entries through `index`.
    struct Mark {
        let index: LogIndex
        let at: MonotonicInstant
        /// The same instant in the cluster's time, in milliseconds. Nil if that time was unknown.
        let time: Int64?
    }

    /// The last index and the leader's timestamp of a batch that this member applied.
    private struct Stamp {
        let index: LogIndex
        let milliseconds: Int64
    }

    /// The number of marks to keep per member, and in total for a large cluster. Up to twice as many are held before
    /// trimming.
    static let keptMax = 4_096
    static let keptOfAllMax = 65_536

    var count: Int { marks.values.reduce(0) { $0 + $1.count } }

    private var marks: [MemberID: [Mark]] = [:]
    private var stamps: [Stamp] = []
    private let own: MemberID

    /// - Parameter index: The member's applied index at startup.
    init(of own: MemberID, applied index: LogIndex, at start: MonotonicInstant) {
        self.own = own
        marks[own] = [Mark(index: index, at: start, time: nil)]
    }

    /// Returns an upper bound for when this member applied the entry, or nil if it has not applied it. For an entry
    /// that is older than all marks, the oldest mark is that bound.
    func latestApplying(of index: LogIndex) -> MonotonicInstant? {
        guard let marks = marks[own] else { return nil }
        return Self.position(of: index, in: marks, by: \.index).map { marks[$0].at }
    }

    mutating func applied(_ index: LogIndex, by member: MemberID, at instant: MonotonicInstant, time: Int64?) {
        if let newest = marks[member]?.last, newest.index >= index { return }
        marks[member, default: []].append(Mark(index: index, at: instant, time: time))
        let kept = member == own ? Self.keptMax : min(Self.keptMax, Self.keptOfAllMax / marks.count)
        if let all = marks[member], all.count >= 2 * kept { marks[member] = Array(all.suffix(kept)) }
    }

    /// Returns the highest index that the member has reported directly. Its reports go back when it restarts.
    func highestIndex(of member: MemberID) -> LogIndex { marks[member]?.last?.index ?? .zero }

    mutating func keep(where isKnown: (MemberID) -> Bool) { marks = marks.filter { isKnown($0.key) } }

    mutating func stamped(_ index: LogIndex, _ milliseconds: Int64) {
        stamps.append(Stamp(index: index, milliseconds: milliseconds))
        if stamps.count >= 2 * Self.keptMax { stamps.removeFirst(Self.keptMax) }
    }

    /// Returns when the member was first known to have applied the entry. Returns nil if it has not yet, or if the
    /// entry is not newer than the oldest mark, so that the time is unknown.
    func first(_ index: LogIndex, by member: MemberID) -> Mark? {
        guard let marks = marks[member] else { return nil }
        guard let position = Self.position(of: index, in: marks, by: \.index), position > 0 else { return nil }
        return marks[position]
    }

    /// Returns the leader's timestamp of the batch that contains the entry, or nil if that batch is not known.
    func stamp(of index: LogIndex) -> Int64? {
        guard let position = Self.position(of: index, in: stamps, by: \.index), position > 0 else { return nil }
        return stamps[position].milliseconds
    }

    /// Returns the position of the first element whose key is at least `index`.
    private static func position<Element>(of index: LogIndex, in list: [Element], by key: (Element) -> LogIndex) -> Int?
    {
        let position = list.partitioningIndex { key($0) >= index }
        return position < list.count ? position : nil
    }
}
