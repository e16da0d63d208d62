import Raft

/// The one question that a member has out while changes wait there until they hold everywhere: tell me when you have
/// applied this entry. A pure value.
///
/// It only saves time. What is lost of it, the reports that come by themselves make up for.
struct Inquiry {
    private var index = LogIndex.zero
    private var unanswered: Set<MemberID> = []

    /// The entry to ask about now. None while somebody waits for whom the last question will do, so that a stream of
    /// changes costs one question at a time.
    mutating func next(for awaited: some Collection<LogIndex>) -> LogIndex? {
        guard awaited.allSatisfy({ $0 > index }), let newest = awaited.max() else { return nil }
        index = newest
        unanswered = []
        return newest
    }

    mutating func asked(_ member: MemberID) { unanswered.insert(member) }

    /// True once for a question: when all who were asked have reported its entry.
    mutating func isLastAnswer(_ applied: LogIndex, from member: MemberID) -> Bool {
        applied >= index && unanswered.remove(member) != nil && unanswered.isEmpty
    }
}

/// The inquiries of others that this member cannot answer yet: the newest of each. A pure value.
struct OwedReports {
    private var owed: [MemberID: LogIndex] = [:]

    mutating func owe(_ index: LogIndex, to member: MemberID) { owed[member] = index }

    mutating func takeDue(applied: LogIndex) -> [MemberID] {
        guard !owed.isEmpty else { return [] }
        let due = owed.filter { $0.value <= applied }.map(\.key)
        for member in due { owed[member] = nil }
        return due
    }

    mutating func keep(_ known: Set<MemberID>) { owed = owed.filter { known.contains($0.key) } }
}
