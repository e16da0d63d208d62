import Raft
import TrustStore

/// Searches a verifier's log backwards for an entry that may have taken access away. A missing entry counts as one.
struct RemovalScan {
    /// The number of entries that a verifier checks before it deletes its log. The check delays its join.
    static let rememberedEntriesMax: UInt64 = 20_000
    static let entriesPerRead: Int = 1_000

    let harmlessEdits: HarmlessEdits
    /// The entries that the verifier checked before it last followed. It may no longer have them.
    let checked: ClosedRange<LogIndex>?
    /// Returns the first consecutive records after one index, up to another.
    let read: (LogIndex, LogIndex) async throws(AuditError) -> AuditRun?

    /// The index of the last such entry after `floor`, or nil if there is none.
    func lastRemoval(after floor: LogIndex, through last: LogIndex) async throws(AuditError) -> LogIndex? {
        var end: LogIndex = last
        while end > floor {
            if let checked, checked.contains(end) {
                end = checked.lowerBound.previous
                continue
            }
            let start: LogIndex = max(floor, end.moved(backBy: UInt64(Self.entriesPerRead)))
            let found: LogIndex? = try await readLastRemoval(after: start, through: end)
            if let found, checked?.contains(found) != true { return found }
            end = found ?? start
        }
        return nil
    }

    /// The entries up to `last` that took no access away, back to the first that may have. Nil if `last` is that entry.
    func harmlessEntries(through last: LogIndex) async throws(AuditError) -> ClosedRange<LogIndex>? {
        let floor: LogIndex = last.moved(backBy: Self.rememberedEntriesMax)
        let start: LogIndex = try await lastRemoval(after: floor, through: last) ?? floor
        return start < last ? start.next...last : nil
    }

    private func readLastRemoval(after start: LogIndex, through last: LogIndex) async throws(AuditError) -> LogIndex? {
        var found: LogIndex?
        var position: LogIndex = start
        while position < last {
            guard let run = try await read(position, last), let end = run.records.last?.entry.index else { return last }
            if run.base.index > position { found = run.base.index }
            if let removal = run.records.last(where: mayHaveRemovedAccess) { found = removal.entry.index }
            position = end
        }
        return found
    }

    private func mayHaveRemovedAccess(_ record: AuditRecord) -> Bool {
        let entry: Entry = record.entry
        guard entry.kind == .command else { return false }
        if case .refused? = record.outcome { return false }
        guard let command = try? Command(decoding: entry.payload) else { return true }
        if command.isEdit, harmlessEdits.contains(entry.index) { return false }
        return command.mayRemoveAccess && EntrySignificance.of(command, at: entry.index.rawValue).isChange
    }
}

extension LogIndex {
    /// Stops at zero.
    fileprivate func moved(backBy count: UInt64) -> LogIndex { LogIndex(rawValue - Swift.min(rawValue, count)) }
}
