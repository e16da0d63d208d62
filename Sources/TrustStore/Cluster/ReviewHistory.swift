import HashTreeCollections
package import Raft

/// Records what a restore has done with the entries of a history that it did not continue.
package struct ReviewHistory: AppliedChange {
    static let kind = ChangeKind("review_history", event: "cluster-history-reviewed")
    var facts: ChangeFacts { .neutral }

    /// Names the restore or the recovery with which the history began.
    var history: String = ""
    /// The revocations up to this entry were applied again, or the operator has dropped them. A later restore therefore
    /// does not apply them, and no verifier waits for them.
    var through: LogIndex = .zero
    /// The last entry in the files of the restore. The doctor does not advise restoring these entries.
    var readThrough: LogIndex = .zero

    init() {}

    package init(_ history: String, through: LogIndex, readThrough: LogIndex = .zero) {
        self.history = history
        self.through = through
        self.readThrough = max(through, readThrough)
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("history", &history, .key, shown: true)
        visit("through", &through, shown: true)
        visit("read_through", &readThrough, shown: true)
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("cluster") }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        let records = step.state[ReviewedHistoryRecord.self]
        let isFull: Bool = records[history] == nil && records.count >= ReviewedHistoryRecord.countMax
        if isFull, let oldest = records.values.min(by: { $0.index < $1.index }) {
            step.remove(ReviewedHistoryRecord.self, oldest.key)
        }
        var record: ReviewedHistoryRecord = records[history] ?? ReviewedHistoryRecord(history: history)
        record.through = max(record.through, through)
        record.readThrough = max(record.readThrough, readThrough)
        record.index = step.index
        step.put(record)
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
    var readThrough: LogIndex = .zero
    /// The entry that stored the record.
    var index: LogIndex = .zero

    var key: String { history }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("history", &history)
        visit("through", &through)
        visit("read_through", &readThrough)
        visit("index", &index)
    }
}

extension TrustState {
    /// The last entry of another history that a restore has reviewed, or zero.
    package func reviewedIndex(ofHistory history: String) -> LogIndex {
        self[ReviewedHistoryRecord.self][history]?.through ?? .zero
    }

    /// The last entry of another history that a restore has read, or zero.
    package func readIndex(ofHistory history: String) -> LogIndex {
        self[ReviewedHistoryRecord.self][history]?.readThrough ?? .zero
    }
}
