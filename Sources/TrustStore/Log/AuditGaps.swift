package import Raft

/// The entries that a member's audit log lacks, because it loaded a snapshot or deleted old entries.
package struct AuditGaps: Equatable, Sendable {
    /// Beyond this number, the oldest gaps count as one. The entries between them are then reported as missing too.
    package static let countMax: Int = 256
    package static let none: AuditGaps = AuditGaps([])

    /// Sorted, and never adjacent or overlapping.
    package let ranges: [ClosedRange<LogIndex>]

    /// Accepts ranges in any order, and merges those that overlap or are adjacent.
    package init(_ ranges: [ClosedRange<LogIndex>]) {
        var merged: [ClosedRange<LogIndex>] = []
        for range in ranges.sorted(by: { $0.lowerBound < $1.lowerBound }) {
            if let last = merged.last, range.lowerBound.previous <= last.upperBound {
                merged[merged.count - 1] = last.lowerBound...max(last.upperBound, range.upperBound)
            } else {
                merged.append(range)
            }
        }
        let excess: Int = merged.count - Self.countMax
        if excess > 0 {
            merged.replaceSubrange(0...excess, with: [merged[0].lowerBound...merged[excess].upperBound])
        }
        self.ranges = merged
    }

    /// All entries from the first one through `last`.
    package init(through last: LogIndex) {
        self.init(last == .zero ? [] : [LogIndex(1)...last])
    }

    package var isEmpty: Bool { ranges.isEmpty }

    package func range(containing index: LogIndex) -> ClosedRange<LogIndex>? { ranges.first { $0.contains(index) } }

    package func intersection(_ other: AuditGaps) -> AuditGaps {
        var common: [ClosedRange<LogIndex>] = []
        for range in ranges {
            for otherRange in other.ranges where otherRange.overlaps(range) {
                common.append(otherRange.clamped(to: range))
            }
        }
        return AuditGaps(common)
    }

    package func subtracting(_ other: AuditGaps) -> AuditGaps { intersection(other.complement) }

    /// Every index from 1 to `LogIndex.max` that is in none of the ranges.
    private var complement: AuditGaps {
        var between: [ClosedRange<LogIndex>] = []
        var previousEnd: LogIndex = .zero
        for range in ranges {
            if previousEnd < range.lowerBound.previous { between.append(previousEnd.next...range.lowerBound.previous) }
            previousEnd = range.upperBound
        }
        if previousEnd < .max { between.append(previousEnd.next...LogIndex.max) }
        return AuditGaps(between)
    }
}

extension AuditGaps: CustomStringConvertible {
    /// For example, "1 to 40, 90 to 120".
    package var description: String {
        ranges.map { "\($0.lowerBound.rawValue) to \($0.upperBound.rawValue)" }.joined(separator: ", ")
    }
}
