import EventLoop
package import Raft
import Storage
import Synchronization
import TrustStore

/// The audit log entries that may be about one subject, in the order of the search.
package struct SubjectEntries: Sendable {
    package let indexes: [LogIndex]
    /// The last entry that the search has covered.
    package let reached: LogIndex
}

/// Builds and searches the index of the audit log by subject.
extension Member {
    private static let indexedEntriesMax: Int = 1_000
    private static let indexedBytesMax: Int = 1 << 20

    /// Searches from one end of the range, as far as it is indexed. Returns nil if that end is not indexed.
    ///
    /// - Parameter keys: Subjects, and the keys of a `CertificateMention`. An entry needs one of them.
    package func auditEntries(
        about keys: [String], in range: ClosedRange<LogIndex>, newestFirst: Bool, countMax: Int
    ) async -> SubjectEntries? {
        guard subjectIndex.isChecked.load(ordering: .relaxed) else { return nil }
        let start: LogIndex = newestFirst ? range.upperBound : range.lowerBound
        return try? await useSubjectIndex { index in
            guard let covered = index.coverage.first(where: { $0.range.contains(start) }) else { return nil }
            let searched: ClosedRange<LogIndex> = range.clamped(to: covered.range)
            var all: Set<LogIndex> = []
            for key in keys {
                all.formUnion(try index.entries(about: key, in: searched, newestFirst: newestFirst, countMax: countMax))
            }
            let found = Array(all.sorted { newestFirst ? $0 > $1 : $0 < $1 }.prefix(countMax))
            let end: LogIndex = newestFirst ? searched.lowerBound : searched.upperBound
            return SubjectEntries(indexes: found, reached: found.count < countMax ? end : found[countMax - 1])
        }
    }

    /// The last entry of the newest indexed range before this entry, or zero.
    package func lastIndexedAuditEntry(before entry: LogIndex) async -> LogIndex {
        guard subjectIndex.isChecked.load(ordering: .relaxed) else { return .zero }
        let ends: [LogIndex]? = try? await useSubjectIndex { $0.coverage.map(\.range.upperBound) }
        return ends?.last { $0 < entry } ?? .zero
    }

    /// Indexes a bounded number of entries. Returns false if none are left. Calls must not overlap.
    package func extendAuditIndex() async throws -> Bool {
        let head: AuditHead = try await auditHead()
        let covered: [ClosedRange<LogIndex>] = try await checkedCoverage(head)
        let unindexed = AuditGaps(through: head.end.position.index).subtracting(AuditGaps(covered + head.gaps.ranges))
        guard let range = unindexed.ranges.first else { return false }
        let run: AuditRun? = try await auditRun(
            after: range.lowerBound.previous, through: range.upperBound, countMax: Self.indexedEntriesMax,
            bytesMax: Self.indexedBytesMax, useReports: .partial)
        guard let run, let last: AuditRecord = run.records.last else { return false }
        try await loop.runLong { [subjectIndex, state = view.state] in
            let subjects = run.records.flatMap { Self.subjects(of: $0.entry, in: state) }
            let coverage = SubjectIndex.Coverage(run.base.index.next...last.entry.index, chain: last.chain)
            try subjectIndex.use { try $0.add(subjects, covering: coverage) }
        }
        return last.entry.index < range.upperBound || unindexed.ranges.count > 1
    }

    private static func subjects(of entry: Entry, in state: TrustState) -> [(subject: String, index: LogIndex)] {
        guard entry.kind == .command, let command = try? Command(decoding: entry.payload) else { return [] }
        let keys: [String] = command.change.subjects(in: state) + (command.change.certificateMention?.indexKeys ?? [])
        return keys.map { ($0, entry.index) }
    }

    /// Drops what the retention has deleted, and the ranges of a history that a repair or a restore has replaced.
    private func checkedCoverage(_ head: AuditHead) async throws -> [ClosedRange<LogIndex>] {
        let first: LogIndex = head.gaps.range(containing: LogIndex(1))?.upperBound.next ?? LogIndex(1)
        let coverage: [SubjectIndex.Coverage] = try await useSubjectIndex { index in
            try index.forget(before: first)
            return index.coverage
        }
        var valid: [ClosedRange<LogIndex>] = []
        for part in coverage {
            let last: LogIndex = part.range.upperBound
            if last <= head.end.position.index, try await auditRecord(at: last)?.chain == part.chain {
                valid.append(part.range)
            } else {
                try await useSubjectIndex { try $0.uncover(part) }
            }
        }
        subjectIndex.isChecked.store(true, ordering: .relaxed)
        return valid
    }

    private func useSubjectIndex<Value: Sendable>(_ work: @escaping @Sendable (SubjectIndex) throws -> Value)
        async throws -> Value
    {
        try await loop.runBlocking { [subjectIndex] in try subjectIndex.use(work) }
    }
}
