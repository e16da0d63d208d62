package import Raft

/// The entries that a member's audit log lacks, because it loaded a snapshot or deleted old entries.
package struct AuditGaps: Equatable, Sendable {
    /// Beyond this number, the oldest gaps count as one. The entries between them are then reported as missing too.
    package static let countMax: Int = 256
    package static let none: AuditGaps = AuditGaps([])

    /// Sorted, and never adjacent or overlapping.
    package let ranges: [ClosedRange<LogIndex>]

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
        AuditGaps(ranges.flatMap { range in other.ranges.filter { $0.overlaps(range) }.map { $0.clamped(to: range) } })
    }

    package func subtracting(_ other: AuditGaps) -> AuditGaps { intersection(other.complement) }

    private var complement: AuditGaps {
        var between: [ClosedRange<LogIndex>] = []
        var end: LogIndex = .zero
        for range in ranges {
            if end < range.lowerBound.previous { between.append(end.next...range.lowerBound.previous) }
            end = range.upperBound
        }
        if end < .max { between.append(end.next...LogIndex.max) }
        return AuditGaps(between)
    }
}

extension AuditGaps: CustomStringConvertible {
    /// For example, "1 to 40, 90 to 120".
    package var description: String {
        ranges.map { "\($0.lowerBound.rawValue) to \($0.upperBound.rawValue)" }.joined(separator: ", ")
    }
}
