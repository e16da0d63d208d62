import HashTreeCollections
import Raft
import TrustStore

/// Ensures that each revocation in the files of a restore is in effect afterwards, or is named as undone.
package struct RevocationReview: Sendable {
    /// What the operator has asked for.
    package struct Request: Sendable {
        package var histories: [AbandonedHistory] = []
        package var keepsRevocations: Bool = false
        /// The last entry of the mistake that follows `--until`. By default, the mistake is the first change.
        package var mistakeEnd: UInt64?

        package init() {}
    }

    /// The revocations that the restore applies again.
    package private(set) var repeated: [String] = []
    /// The revocations that are not in effect afterwards.
    package private(set) var undone: [String] = []
    /// The elements of `undone` that only the mistake has made.
    package private(set) var mistaken: Set<String> = []
    /// What remains of a mistaken CRL.
    package private(set) var warnings: [String] = []
    /// The last entry of the mistake. Nil if the files have no change after `--until`.
    package private(set) var mistakeEnd: UInt64?
    /// The entries of other requests or callers that were logged during the mistake.
    package private(set) var interleaved: Set<UInt64> = []

    /// A branch, and what the restore needs to record its review.
    private struct Subject {
        let branch: Branch
        let rebuilds: RebuildHistory
        let path: String?
        let isCommitted: Bool
    }

    /// - Parameters:
    ///   - history: Its entries beyond the limit are reviewed too.
    ///   - scratch: A path for a temporary copy of a backup's state.
    init(
        _ request: Request, after history: ReplayedHistory, hasLimit: Bool, in rebuilding: inout Rebuilding,
        custody: KeyCustody, scratch: String
    ) throws {
        let mistake: LoggedRequest.Extent? = hasLimit ? try Self.mistake(in: history, request) : nil
        mistakeEnd = mistake?.last.rawValue
        interleaved = Set(mistake?.interleaved.map(\.rawValue) ?? [])
        let subjects: [Subject] = try Self.subjects(request, history, mistake: mistake, scratch: scratch)
        guard !subjects.isEmpty else { return }
        if request.keepsRevocations {
            let dropped: [MissingRevocation] = subjects.compactMap(\.branch.dropped).flatMap(rebuilding.missing)
            let droppedEffects = Set(dropped.map(\.effect))
            for comparison in subjects.flatMap(\.branch.remainder) {
                // An earlier attempt may have copied the dropped revocations into its own history.
                repeated += rebuilding.repeatRevocations(of: comparison) {
                    $0.isOriginal || !droppedEffects.contains($0.effect)
                }
            }
            if let comparison: RevocationComparison = Self.tail(among: subjects)?.interleaved {
                repeated += rebuilding.repeatRevocations(of: comparison)
            }
            warnings = Self.tail(among: subjects)?.lastingMistake(in: rebuilding.state) ?? []
            // The successor of a retired key is in the other history. Without a key, the cluster could not issue tokens.
            try RestoredSecrets.createMissingKeys(like: history.kept.state, with: custody, in: &rebuilding)
        }
        undone = Self.undone(of: subjects, in: rebuilding)
        mistaken = Self.mistaken(among: subjects, in: rebuilding).intersection(undone)
        for subject in subjects where subject.isCommitted {
            try record(subject, isComplete: request.keepsRevocations, in: &rebuilding)
        }
    }

    // MARK: - The branches

    private static func mistake(in history: ReplayedHistory, _ request: Request) throws(StartError) -> LoggedRequest
        .Extent?
    {
        let limit: LogIndex = history.kept.applied.index
        if let given = request.mistakeEnd {
            guard given > limit.rawValue else { throw .cannotReplay("--drop-through must be an entry after --until") }
            let last = LogIndex(min(given, SettlePreviousMembers.allEntries.rawValue))
            return LoggedRequest.extent(through: last, in: history.laterEntries)
        }
        if let first: LoggedChange = history.firstLaterChange {
            return LoggedRequest.extent(
                beginningAt: LogIndex(first.index), in: history.laterEntries, after: history.kept.state)
        }
        // The mistake is then among the entries that only a later backup has.
        let rebuilds = RebuildHistory(of: history.latest)
        let last: LogIndex = history.laterEntries.last?.index ?? limit
        let hasLaterBackup: Bool = request.histories.contains { $0.rebuilds == rebuilds && $0.commonIndex >= last }
        return hasLaterBackup ? LoggedRequest.Extent(last: last.next) : nil
    }

    private static func subjects(
        _ request: Request, _ history: ReplayedHistory, mistake: LoggedRequest.Extent?, scratch: String
    )
        throws -> [Subject]
    {
        let ownRebuilds = RebuildHistory(of: history.latest)
        var dropped: [String: LogIndex] = [:]
        if let mistake { dropped = ownRebuilds.lastIndexes(upTo: mistake.last) }
        func droppedThrough(in rebuilds: RebuildHistory) -> LogIndex {
            rebuilds.lastIndex { max(dropped[$0] ?? .zero, history.kept.state.reviewedIndex(ofHistory: $0)) }
        }

        var subjects: [Subject] = []
        if !history.laterEntries.isEmpty {
            var tail = Branch(
                from: history.kept, commonIndex: history.kept.applied.index,
                droppedThrough: droppedThrough(in: ownRebuilds), except: mistake?.interleaved ?? [],
                restored: history.kept)
            try tail.follow(history.laterEntries, after: history.kept)
            subjects.append(Subject(branch: tail, rebuilds: ownRebuilds, path: nil, isCommitted: true))
        }
        for other in request.histories {
            guard
                let branch = try other.branch(
                    droppedThrough: droppedThrough(in: other.rebuilds), restored: history.kept, scratch: scratch)
            else { continue }
            subjects.append(
                Subject(branch: branch, rebuilds: other.rebuilds, path: other.path, isCommitted: other.isCommitted))
        }
        return subjects
    }

    // MARK: - Naming and recording

    /// The exported entries after `--until`. Only an export tells the mistake from the other changes between two backups.
    private static func tail(among subjects: [Subject]) -> Branch? { subjects.first { $0.path == nil }?.branch }

    private static func mistaken(among subjects: [Subject], in rebuilding: Rebuilding) -> Set<String> {
        guard let dropped: RevocationComparison = tail(among: subjects)?.dropped else { return [] }
        let others: [RevocationComparison] =
            subjects.flatMap(\.branch.remainder) + subjects.compactMap(\.branch.interleaved)
        let laterEffects = Set(others.flatMap(rebuilding.missing).map(\.effect))
        return Set(rebuilding.missing(dropped).filter { !laterEffects.contains($0.effect) }.map(\.text))
    }

    private static func undone(of subjects: [Subject], in rebuilding: Rebuilding) -> [String] {
        var effects: Set<MissingRevocation.Effect> = []
        var texts: [String] = []
        for subject in subjects {
            texts += rebuilding.missing(subject.branch.whole).filter { effects.insert($0.effect).inserted }.map(\.text)
            guard let last: LogIndex = subject.branch.unknownThrough, let path = subject.path else { continue }
            texts.append(
                "any removals and edits in the entries \(subject.branch.commonIndex.next) to \(last) of \(path), "
                    + "because no backup is old enough to find them")
        }
        return texts
    }

    /// - Parameter isComplete: False if only the dropped entries are settled, so that another restore may apply the rest.
    private func record(_ subject: Subject, isComplete: Bool, in rebuilding: inout Rebuilding)
        throws(StartError)
    {
        let branch: Branch = subject.branch
        var settled: LogIndex = isComplete ? branch.lastIndex : branch.lastDroppedIndex
        if branch.unknownThrough != nil { settled = .zero }
        for (history, last) in subject.rebuilds.lastIndexes(upTo: branch.lastIndex).sorted(by: { $0.key < $1.key }) {
            guard last > branch.commonIndex else { continue }
            try rebuilding.add(ReviewHistory(history, through: min(settled, last), readThrough: last))
        }
    }
}
