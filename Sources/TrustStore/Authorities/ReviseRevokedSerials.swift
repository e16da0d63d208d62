import HashTreeCollections

/// Continues the upload of a CRL with a range of the serial numbers of the active CRL, and the changes to that range.
///
/// Only the changes are in the log. The active CRL stays as it is until `CommitRevocationList` replaces it.
struct ReviseRevokedSerials: AppliedChange {
    static let kind: ChangeKind = ChangeKind("revise_revoked_serials", event: "crl-revised")
    var facts: ChangeFacts { .neutral }

    /// Bounds the time for which one log entry occupies a member. It is about 4 MiB of the longest serial numbers.
    static let copiedMax: Int = 210_000

    /// The ID of the CRL that is being uploaded.
    var list: String = ""
    /// The ID of the active CRL.
    var base: String = ""
    /// The length in bytes of every serial number in this change.
    var length: Int64 = 1
    /// The range that is copied from the active CRL's chunks, counted among their serial numbers of this length.
    /// Amendments are not copied.
    var start: Int64 = 0
    var count: Int64 = 0
    /// The changed serial numbers, packed in ascending order. Those that are in the range are removed, and the others
    /// are added.
    var toggled: [UInt8] = []

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("list", &list, .key, shown: true)
        visit("base", &base, .key)
        visit("length", &length, .range(1...Int64(RevocationSet.markedLength)))
        visit("start", &start, .range(0...Int64(StateLimits.revokedSerialsMax)))
        visit("count", &count, .range(0...Int64(Self.copiedMax)))
        visit("toggled", &toggled, max: StateLimits.revokedSerialsBytesMax)
    }

    private var toggledSerials: ToggledSerials { ToggledSerials(length: length, bytes: toggled) }

    func checkWhole() throws(CommandRefusal) { try toggledSerials.checkWhole() }

    func summarize(to writer: inout RecordWriter) { writer.put("changed", Int64(toggled.count) / max(1, length)) }

    func subject(_ result: CommandResult?) -> Subject { Subject("crls") }

    /// Computes the revised serial numbers, and appends them to the upload as ordinary chunks.
    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        let authority: String = try step.pendingList(list).authority
        let active: RevokedSerials = step.state.serials(of: try step.baseList(base, ofAuthority: authority))
        let copied: PackedSerials = active.chunkedSerials(ofLength: Int(length), at: Int(start)..<Int(start + count))
        guard copied.count == Int(count) else { throw .invalid("count", "must not reach beyond the active CRL") }
        let revised = copied.symmetricDifference(toggledSerials.packed)
        let nextSequence = step.state.revokedSerials[list]?.chunks.count ?? 0
        for chunk in revised.chunks(ofList: list, from: nextSequence) {
            try chunk.checkFields()
            _ = try chunk.apply(to: &step)
        }
        return step.done(list)
    }
}
