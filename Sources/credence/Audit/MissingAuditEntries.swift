import Bodies
import Commands

/// The entries that a member's audit log lacks.
struct MissingAuditEntries {
    /// The indexes of consecutive missing entries.
    private struct Gap {
        let first: Int64
        let last: Int64
    }

    /// Oldest first.
    private var gaps: [Gap] = []

    /// Takes the gaps that a running member reports.
    init(_ head: Body<AuditHeadFields>) { gaps = (head.missing ?? []).map { Gap(first: $0.first, last: $0.last) } }

    /// Takes the gaps that a page reports.
    init(_ page: Body<AuditPageFields>) { gaps = (page.missing ?? []).map { Gap(first: $0.first, last: $0.last) } }

    /// Finds the gaps before and between the verified stretches. A stretch has the entries `after + 1` to `end`.
    init(_ check: AuditCheck) {
        var end: Int64 = 0
        for stretch in check.stretches {
            if end < stretch.after { gaps.append(Gap(first: end + 1, last: stretch.after)) }
            end = stretch.end
        }
    }

    /// The index of the oldest entry that the member has.
    var firstStored: Int64 {
        guard let oldest = gaps.first, oldest.first == 1 else { return 1 }
        // The index can come from a response, so it is clamped to prevent an overflow.
        return min(oldest.last, .max - 1) + 1
    }

    /// The index of the newest missing entry.
    var last: Int64? { gaps.last?.last }

    /// Prints a warning if an entry after this index is missing.
    func warn(after index: Int64 = 0) {
        let list: [String] = gaps.filter { $0.last > index }.map { "\($0.first) to \($0.last)" }
        guard !list.isEmpty else { return }
        Terminal.error(
            "WARNING: this member's audit log lacks the entries \(list.joined(separator: ", ")). A snapshot skipped them, or --audit-keep deleted them. Another member or an earlier export may have them."
        )
    }
}
