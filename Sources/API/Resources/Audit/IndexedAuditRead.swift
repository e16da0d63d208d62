import Bodies
import Cluster
import Raft
import TrustStore

/// One step of a search by subject, which reads only the entries that the index names.
struct IndexedAuditRead {
    /// Entries that are at most this far apart are read together, because a read costs more than a few entries.
    private static let distanceMax: Int = 8
    /// Limits the entries in memory. One of them can have 256 KiB.
    private static let groupEntriesMax: Int = 64
    /// A step ends when it has read this much.
    private static let bytesMax: Int = 4 * AuditQuery.bytesMax

    /// The entries that pass all filters, in the order of the search.
    private(set) var items: [(index: LogIndex, body: Body<AuditEntryFields>)] = []
    /// The last entry that this step has searched.
    private(set) var reached: LogIndex
    /// The work of this step, as a part of `AuditQuery.scannedMax`.
    private(set) var scanned: Int = 0

    /// Returns nil if the query has no subject, or if the start of the range is not indexed.
    init?(_ query: AuditQuery, in range: ClosedRange<LogIndex>, _ exchange: Exchange) async throws {
        let isNewestFirst: Bool = query.before != nil
        guard let subject: AuditSubject = query.subject,
            let found: SubjectEntries = await exchange.member.auditEntries(
                about: subject.indexKeys, in: range, newestFirst: isNewestFirst, countMax: query.limit + 1)
        else { return nil }
        reached = found.reached
        var records: [AuditRecord] = []
        var bytes: Int = 0
        for group in Self.groups(of: found.indexes) {
            let read: [AuditRecord] = try await Self.read(group, on: exchange.member)
            records += isNewestFirst ? read.reversed() : read
            bytes += read.reduce(0) { $0 + $1.entry.payload.count }
            if bytes >= Self.bytesMax {
                reached = group[group.count - 1]
                break
            }
        }
        scanned = max(found.indexes.count, AuditQuery.scannedMax * bytes / Self.bytesMax)
        items = try await AuditPage.shown(records, query, exchange, exchange.member.view.state)
    }

    private static func groups(of indexes: [LogIndex]) -> [[LogIndex]] {
        var groups: [[LogIndex]] = []
        for index in indexes {
            if let group = groups.last, let previous = group.last, group.count < groupEntriesMax,
                min(previous, index).distance(to: max(previous, index)) <= distanceMax
            {
                groups[groups.count - 1].append(index)
            } else {
                groups.append([index])
            }
        }
        return groups
    }

    /// Returns the entries oldest first, without those that the audit log no longer has.
    private static func read(_ group: [LogIndex], on member: Member) async throws -> [AuditRecord] {
        guard let first = group.min(), let last = group.max() else { return [] }
        return try await member.auditRecords(in: first...last, useReports: .partial) { group.contains($0) }
    }
}

extension Member {
    /// Reads the selected entries of a short range, oldest first, and skips gaps.
    func auditRecords(
        in range: ClosedRange<LogIndex>, useReports: UseReportDetail,
        where isSelected: (LogIndex) -> Bool = { _ in true }
    ) async throws -> [AuditRecord] {
        var after: LogIndex = range.lowerBound.previous
        var records: [AuditRecord] = []
        while after < range.upperBound {
            let run: AuditRun? = try await auditRun(
                after: after, through: range.upperBound, countMax: AuditQuery.limitMax, bytesMax: AuditQuery.bytesMax,
                useReports: useReports)
            guard let run, let newest = run.records.last?.entry.index else { break }
            records += run.records.filter { isSelected($0.entry.index) }
            after = newest
        }
        return records
    }
}
