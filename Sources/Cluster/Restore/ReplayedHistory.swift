import Raft
import TrustStore

/// The last entry to replay.
package enum ReplayLimit: Sendable, Equatable {
    case index(UInt64)
    /// Unix seconds. That second is included.
    case time(Int64)
}

/// The result of applying later entries to a known state, up to a limit.
struct ReplayedHistory {
    /// The state and its log position at the limit.
    private(set) var kept: Replay
    private(set) var keptEntries: [Entry] = []
    /// The last kept state that has the same encryption key as the known state.
    private(set) var decryptable: TrustState
    /// The state after all entries, including those beyond the limit.
    private(set) var latest: TrustState
    /// The kept changes that add an administrator or a source of trust.
    private(set) var grants: [LoggedChange] = []
    /// The entries beyond the limit.
    private(set) var laterEntries: ArraySlice<Entry> = []
    /// The first change that a user made beyond the limit.
    private(set) var firstLaterChange: LoggedChange?
    /// The changes beyond the limit that took access away.
    private(set) var undone: [LoggedChange] = []

    init(_ entries: [Entry], after start: Replay, until limit: ReplayLimit? = nil) throws(StartError) {
        kept = start
        decryptable = start.state
        latest = start.state
        keptEntries = Array(entries.prefix(try Self.count(of: entries, after: start, until: limit)))
        try applyKeptEntries(firstDataKeyID: start.state.cluster?.dataKeyID)
        laterEntries = entries.dropFirst(keptEntries.count)
        try inspectLaterEntries()
    }

    /// Advances `kept` to the limit, and sets `grants` and `decryptable`.
    private mutating func applyKeptEntries(firstDataKeyID: [UInt8]?) throws(StartError) {
        for entry in keptEntries {
            for applied in try kept.apply([entry]).commands {
                guard case .done(let result) = applied.outcome,
                    applied.command.addsTrust(result: result, after: kept.state)
                else { continue }
                grants.append(LoggedChange(applied.command, at: entry.index))
            }
            if kept.state.cluster?.dataKeyID == firstDataKeyID { decryptable = kept.state.forReaders }
        }
    }

    /// Applies the entries beyond the limit to a copy of `kept`, and sets `firstLaterChange`, `undone` and `latest`.
    private mutating func inspectLaterEntries() throws(StartError) {
        var replay: Replay = kept
        for entry in laterEntries {
            let before: TrustState = replay.state.forReaders
            for applied in try replay.apply([entry]).commands {
                guard case .done = applied.outcome else { continue }
                let command: Command = applied.command
                let isChange: Bool = EntrySignificance.of(command, at: entry.index.rawValue).isChange
                if firstLaterChange == nil, isChange, (command.change as? SuspendSubject)?.isRepetition != true {
                    firstLaterChange = LoggedChange(command, at: entry.index)
                }
                if command.removesAccess(from: before, to: replay.state) {
                    undone.append(LoggedChange(command, at: entry.index))
                }
            }
        }
        latest = replay.state
    }

    /// Returns how many of the entries are within the limit.
    private static func count(of entries: [Entry], after start: Replay, until limit: ReplayLimit?) throws(StartError)
        -> Int
    {
        let first: UInt64 = start.applied.index.rawValue
        let tooEarly = StartError.cannotReplay("the backup already contains changes after --until; use an older backup")
        switch limit {
        case nil: return entries.count
        case .index(let index):
            guard index >= first else { throw tooEarly }
            guard index - first <= entries.count else {
                throw .cannotReplay(
                    "the export ends at entry \(first + UInt64(entries.count)), before --until; use a newer export")
            }
            return Int(index - first)
        case .time(let time):
            guard time >= start.state.appliedAtMilliseconds / 1_000 else { throw tooEarly }
            return entries.prefix { !isStamped($0, after: time) }.count
        }
    }

    /// Only commands have a timestamp. A command that cannot be decoded counts as stamped at time zero.
    private static func isStamped(_ entry: Entry, after time: Int64) -> Bool {
        guard entry.kind == .command else { return false }
        let milliseconds: Int64 = (try? Command(decoding: entry.payload))?.stampedAtMilliseconds ?? 0
        return milliseconds / 1_000 > time
    }
}
