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
    /// At the limit.
    private(set) var kept: Replay
    private(set) var keptEntries: [Entry] = []
    /// The last kept state whose secrets have the encryption key of the first.
    private(set) var decryptable: TrustState
    /// The state after all entries, including those beyond the limit.
    private(set) var latest: TrustState
    /// The kept changes that add an administrator or a source of trust.
    private(set) var grants: [LoggedChange] = []
    /// The changes beyond the limit that took access away.
    private(set) var undone: [LoggedChange] = []

    init(_ entries: [Entry], after start: Replay, until limit: ReplayLimit? = nil) throws(StartError) {
        kept = start
        decryptable = start.state
        latest = start.state
        keptEntries = Array(entries.prefix(try Self.count(of: entries, after: start, until: limit)))
        for entry in keptEntries {
            for applied in try kept.apply([entry]).commands {
                guard case .done(let result) = applied.outcome,
                    applied.command.addsTrust(result: result, after: kept.state)
                else { continue }
                grants.append(LoggedChange(applied.command, at: entry.index))
            }
            if kept.state.cluster?.dataKeyID == start.state.cluster?.dataKeyID { decryptable = kept.state.forReaders }
        }
        var rest: Replay = kept
        for entry in entries.dropFirst(keptEntries.count) {
            let before: TrustState = rest.state.forReaders
            for applied in try rest.apply([entry]).commands {
                guard case .done = applied.outcome,
                    applied.command.removesAccess(from: before, to: rest.state)
                else { continue }
                undone.append(LoggedChange(applied.command, at: entry.index))
            }
        }
        latest = rest.state
    }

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
            return entries.prefix { entry in
                entry.kind != .command
                    || ((try? Command(decoding: entry.payload))?.stampedAtMilliseconds ?? 0) / 1_000 <= time
            }.count
        }
    }
}
