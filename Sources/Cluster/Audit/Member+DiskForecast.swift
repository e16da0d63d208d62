import EventLoop
import Raft
import Storage
import Synchronization
package import TrustStore

extension Member {
    /// The growth is averaged over this many days, if the audit log is that old.
    private static let growthDays: Double = 7
    /// In a smaller archive, the fixed size of the files would distort the size of an entry.
    private static let forecastEntriesMin: Int = 1_000

    /// The latest forecast. Reading it never waits for the disk.
    package var diskForecast: DiskForecast? { latestForecast.withLock { $0 } }

    package func updateDiskForecast(retention: AuditRetention) async throws {
        let head: AuditHead = try await auditHead()
        let archived = AuditGaps(through: head.archivedThrough).subtracting(head.gaps)
        let count: Int = archived.ranges.reduce(0) { $0 + $1.lowerBound.previous.distance(to: $1.upperBound) }
        let sizes: (used: UInt64, free: UInt64?) = try await loop.runBlocking { [directory] in
            // The index adds about 5% to this.
            let used: UInt64 = count > 0 ? try FileSizes.usedBytes(ofDatabase: directory.archivePath) : 0
            return (used, FileSizes.free(besides: directory.logPath))
        }
        let growth = DiskForecast.Growth(
            entryCount: Double(count), byteCount: Double(sizes.used),
            entriesPerDay: count < Self.forecastEntriesMin ? 0 : try await entriesPerDay(head))
        latestForecast.withLock {
            $0 = sizes.free.map { DiskForecast(freeBytes: $0, growth: growth, retention: retention) }
        }
    }

    /// Finds the first entry of the last `growthDays` by binary search. A younger audit log counts as at least one day old.
    private func entriesPerDay(_ head: AuditHead) async throws -> Double {
        let end: UInt64 = head.end.position.index.rawValue + 1
        var searched: Range<UInt64> = min(head.fromIndex.rawValue, end)..<end
        var days: Double = 1
        while !searched.isEmpty {
            let middle: UInt64 = searched.lowerBound + UInt64(searched.count / 2)
            let age: Double = try await ageInDays(from: LogIndex(middle), through: head.end.position.index)
            days = max(days, min(age, Self.growthDays))
            searched = age > Self.growthDays ? middle + 1..<searched.upperBound : searched.lowerBound..<middle
        }
        return Double(end - searched.lowerBound) / days
    }

    /// The age of the first entry from here on that has a time. Elections have none.
    private func ageInDays(from first: LogIndex, through last: LogIndex) async throws -> Double {
        let run: AuditRun? = try await auditRun(
            after: first.previous, through: last, countMax: 8, bytesMax: 1 << 16, useReports: .partial)
        let record: AuditRecord? = run?.records.first { $0.entry.kind == .command }
        guard let record, let command = try? Command(decoding: record.entry.payload) else { return 0 }
        return Double(time.roughSeconds - command.stampedAtMilliseconds / 1_000) / 86_400
    }
}
