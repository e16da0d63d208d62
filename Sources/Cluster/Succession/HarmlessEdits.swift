import Raft
import TrustStore

/// The parts of a verifier's log in which no edit took access away.
///
/// The log alone does not show that, so the verifier notes it while it applies the entries.
struct HarmlessEdits: Equatable, Sendable {
    /// A restart or a snapshot starts a new range. Beyond the limit, the oldest edits count as removals.
    static let rangesMax: Int = 64

    private(set) var ranges: [ClosedRange<UInt64>]
    /// The last entry seen, if no entry was skipped since the end of the last range.
    private var seenThrough: LogIndex?

    init(_ ranges: [ClosedRange<UInt64>] = []) { self.ranges = ranges }

    func contains(_ index: LogIndex) -> Bool { ranges.contains { $0.contains(index.rawValue) } }

    mutating func note(_ changes: AppliedChanges) {
        var continuesRange: Bool = seenThrough?.next == changes.first
        for applied in changes.commands where applied.command.isEdit {
            let index: UInt64 = applied.index.rawValue
            if applied.isHarmlessEdit {
                let extended: ClosedRange<UInt64>? = continuesRange ? ranges.popLast() : nil
                ranges.append(min(extended?.lowerBound ?? index, index)...index)
            }
            continuesRange = applied.isHarmlessEdit
        }
        ranges = ranges.suffix(Self.rangesMax)
        seenThrough = continuesRange ? changes.through : nil
    }
}
