import HashTreeCollections

/// Plans the log entries between `BeginRevocationList` and `CommitRevocationList`.
package enum RevocationListParts {
    /// Returns the difference from the CA's active CRL if that is smaller than the new CRL, and otherwise all of it.
    ///
    /// - Parameters:
    ///   - groups: The serial numbers of the new CRL, shortest first.
    ///   - id: The ID of the upload.
    ///   - state: A state in which the upload has begun.
    package static func plan(_ groups: [PackedSerials], asList id: String, in state: TrustState) -> [any Change] {
        guard state.featureLevel >= ReviseRevokedSerials.kind.featureLevel else { return whole(groups, asList: id) }
        guard let authority = state.revocationLists[id]?.authority,
            let activeID = state.revocationList(ofAuthority: authority)?.id,
            let activeSerials = state.revokedSerials[activeID]
        else { return whole(groups, asList: id) }

        let revisions: [ReviseRevokedSerials] = groups.flatMap { group in
            self.revisions(from: activeSerials.serials(ofLength: group.length), to: group, list: id, base: activeID)
        }
        let differenceBytes: Int = revisions.reduce(0) { $0 + $1.toggled.count }
        let wholeBytes: Int = groups.reduce(0) { $0 + $1.bytes.count }
        return differenceBytes < wholeBytes ? revisions : whole(groups, asList: id)
    }

    /// The chunks that upload every serial number.
    private static func whole(_ groups: [PackedSerials], asList id: String) -> [RevokedSerialsRecord] {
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
                    toggled.count >= toggled.chunkCountMax || oldPosition - start >= ReviseRevokedSerials.copiedMax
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
