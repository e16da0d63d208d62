import HashTreeCollections
package import Raft

/// Records that a restore has dealt with the entries of a history that it did not continue. Their revocations were applied
/// again, or the operator has dropped them. A later restore therefore does not apply them, and no verifier waits for them.
package struct ReviewHistory: AppliedChange {
    static let kind = ChangeKind("review_history", event: "cluster-history-reviewed", since: 7)
    var facts: ChangeFacts { .neutral }

    /// Names the restore or the recovery with which the history began.
    var history: String = ""
    /// The last entry that was reviewed.
    var through: LogIndex = .zero

    init() {}

    package init(_ history: String, through: LogIndex) {
        self.history = history
        self.through = through
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("history", &history, .key, shown: true)
        visit("through", &through, shown: true)
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("cluster") }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        let records = step.state[ReviewedHistoryRecord.self]
        let isFull: Bool = records[history] == nil && records.count >= ReviewedHistoryRecord.countMax
        if isFull, let oldest = records.values.min(by: { $0.index < $1.index }) {
            step.remove(ReviewedHistoryRecord.self, oldest.key)
        }
        let last: LogIndex = max(through, step.state.reviewedIndex(ofHistory: history))
        step.put(ReviewedHistoryRecord(history: history, through: last, index: step.index))
        return step.done(history)
    }
}

/// The result of `ReviewHistory`.
struct ReviewedHistoryRecord: TableRow {
    static let collection = StateCollection("reviewed_histories")
    /// Beyond this number, the oldest record is deleted.
    static let countMax: Int = 256

    var history: String = ""
    var through: LogIndex = .zero
    /// The entry that stored the record.
    var index: LogIndex = .zero

    var key: String { history }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("history", &history)
        visit("through", &through)
        visit("index", &index)
    }
}

extension TrustState {
    /// The last entry of another history that a restore has reviewed, or zero.
    package func reviewedIndex(ofHistory history: String) -> LogIndex {
        self[ReviewedHistoryRecord.self][history]?.through ?? .zero
    }
}
