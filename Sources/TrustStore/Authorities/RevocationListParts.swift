import HashTreeCollections

/// Plans the log entries that follow `BeginRevocationList`.
package enum RevocationListParts {
    /// Beyond either limit, the chunks of a CRL are rewritten and its amendments are deleted.
    static let amendmentsMax: Int = 1_024
    static let amendmentBytesMax: Int = 1 << 20
    /// A rewrite is spread over log entries of this many serial numbers, so that other writes pass between them.
    static let copiedPerEntry: Int = 20_000

    /// Returns the cheapest way to store a CRL. The parts must be applied in order, and then the commit.
    ///
    /// - Parameters:
    ///   - groups: The serial numbers of the new CRL, shortest first.
    ///   - id: The ID of the upload.
    ///   - issuer: The CA's name and key, if what the new list omits is to be retained.
    ///   - state: A state in which the upload has begun.
    package static func plan(
        _ groups: [PackedSerials], asList id: String, superseding superseded: [String] = [],
        retainingFor issuer: String? = nil, in state: TrustState
    )
        -> (parts: [any Change], commit: CommitRevocationList)
    {
        var commit = CommitRevocationList(id: id, superseded: superseded)
        commit.retainedFor = issuer
        guard let authority: String = state.revocationLists[id]?.authority,
            let active: RevocationListRecord = state.revocationList(ofAuthority: authority)
        else { return (whole(groups, asList: id), commit) }
        let stored: RevokedSerials = state.serials(of: active)
        guard issuer == nil, let toggled = amendments(from: stored, to: groups) else {
            return (rewrite(stored, to: groups, asList: id, base: active.id), commit)
        }
        commit.base = active.id
        commit.toggled = toggled
        return ([], commit)
    }

    /// Nil if the changes do not fit into one log entry, or if too many have accumulated.
    private static func amendments(from stored: RevokedSerials, to groups: [PackedSerials]) -> [ToggledSerials]? {
        let changed: [PackedSerials] = stored.groups.symmetricDifference(groups)
        guard changed.byteCount <= StateLimits.revokedSerialsBytesMax,
            stored.amendmentCount + changed.count <= amendmentsMax,
            stored.amendmentByteCount + changed.byteCount <= min(amendmentBytesMax, groups.byteCount)
        else { return nil }
        return changed.map { ToggledSerials(length: Int64($0.length), bytes: $0.bytes) }
    }

    /// Returns the difference from the stored chunks if that is smaller than the new CRL, and otherwise all of it.
    private static func rewrite(_ stored: RevokedSerials, to groups: [PackedSerials], asList id: String, base: String)
        -> [any Change]
    {
        let revisions: [ReviseRevokedSerials] = groups.flatMap { group in
            self.revisions(from: stored.chunkedSerials(ofLength: group.length), to: group, list: id, base: base)
        }
        let differenceBytes: Int = revisions.reduce(0) { $0 + $1.toggled.count }
        return differenceBytes < groups.byteCount ? revisions : whole(groups, asList: id)
    }

    /// The chunks that upload every serial number.
    static func whole(_ groups: [PackedSerials], asList id: String) -> [RevokedSerialsRecord] {
        var chunks: [RevokedSerialsRecord] = []
        for group in groups {
            chunks += group.chunks(ofList: id, from: chunks.count)
        }
        return chunks
    }

    /// Walks through both lists in order, and ends a revision whenever it reaches one of its limits. Old serial numbers
    /// after the last new one are in no revision's range, so they are dropped without being listed.
    private static func revisions(from old: PackedSerials, to new: PackedSerials, list: String, base: String)
        -> [ReviseRevokedSerials]
    {
        var revisions: [ReviseRevokedSerials] = []
        var oldPosition = 0
        var newPosition = 0
        while newPosition < new.count {
            let start = oldPosition
            var toggled = PackedSerials(length: new.length)
            while newPosition < new.count {
                let isFull =
                    toggled.count >= toggled.chunkCountMax || oldPosition - start >= copiedPerEntry
                if isFull { break }
                let hasOldSerial = oldPosition < old.count
                let order: PackedSerials.Order =
                    hasOldSerial ? old.order(of: oldPosition, and: newPosition, in: new) : .after
                switch order {
                case .before:
                    // Only the old list has this serial number, so it is removed.
                    toggled.append(oldPosition..<oldPosition + 1, of: old)
                    oldPosition += 1
                case .after:
                    // Only the new list has this serial number, so it is added.
                    toggled.append(newPosition..<newPosition + 1, of: new)
                    newPosition += 1
                case .equal:
                    oldPosition += 1
                    newPosition += 1
                }
            }
            revisions.append(
                ReviseRevokedSerials(
                    list: list, base: base, length: Int64(new.length), start: Int64(start),
                    count: Int64(oldPosition - start), toggled: toggled.bytes))
        }
        return revisions
    }
}
