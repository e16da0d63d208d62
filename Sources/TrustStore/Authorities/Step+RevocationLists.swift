import HashTreeCollections

extension Step {
    /// Removes the matching CRLs and their serial numbers.
    mutating func forgetLists(where isGone: (RevocationListRecord) -> Bool) {
        // Sorted, because the order of a hash map differs from process to process.
        for list in state.revocationLists.values.filter(isGone).sorted(by: { $0.id < $1.id }) {
            removeSerials(ofList: list.serialsID)
            remove(RevocationListRecord.self, list.id)
        }
    }

    /// Keeps a CRL's revocations under the name and key of its CA. If too many CRLs are retained, the oldest is deleted.
    mutating func retain(_ list: RevocationListRecord, for identity: String, evenIfEmpty: Bool = false) {
        guard list.contents.count > 0 || evenIfEmpty else { return }
        let earlier: [RevocationListRecord] = inactiveLists.filter { !$0.isStaged }
        if earlier.count >= state.retainedListsMax { forgetLists { $0.id == earlier[0].id } }
        var retained: RevocationListRecord = list
        retained.authority = ""
        retained.inactiveFor = identity
        put(retained)
    }

    /// Retains only the serial numbers that `successor` omits. It lists the others itself, and so may release them later.
    mutating func retain(_ list: RevocationListRecord, omittedBy successor: RevocationListRecord, for identity: String)
    {
        let omitted: [PackedSerials] = state.serials(of: list).groups.subtracting(state.serials(of: successor).groups)
        forgetLists { $0.id == list.id }
        for chunk in RevocationListParts.whole(omitted, asList: list.id) { put(chunk) }
        var remainder: RevocationListRecord = list
        remainder.amends = nil
        remainder.isLostByIssuer = successor.contents.followsRestore
        remainder.contents.count = Int64(omitted.serialCount)
        retain(remainder, for: identity)
    }

    /// An interrupted request leaves its CRLs staged. If there are too many of them, the oldest is deleted.
    mutating func makeRoomForStagedList() {
        let staged: [RevocationListRecord] = inactiveLists.filter(\.isStaged)
        if staged.count >= StateLimits.authoritiesMax { forgetLists { $0.id == staged[0].id } }
    }

    mutating func activateStagedLists(ofAuthority fingerprint: String) {
        for var list in inactiveLists where list.authority == fingerprint {
            list.inactiveFor = nil
            put(list)
        }
    }

    /// Deletes the oldest inactive lists until this many serial numbers fit. Returns false if that is not enough.
    mutating func makeRoom(forSerials count: Int64) -> Bool {
        let storedCount: Int64 = state.revocationLists.values.reduce(0) { $0 + $1.contents.count }
        var excess: Int64 = storedCount + count - Int64(StateLimits.revokedSerialsTotalMax)
        for list in inactiveLists where excess > 0 {
            forgetLists { $0.id == list.id }
            excess -= list.contents.count
        }
        return excess <= 0
    }

    /// The staged, retained and lost lists, oldest first.
    private var inactiveLists: [RevocationListRecord] {
        state.revocationLists.values.filter { $0.inactiveFor != nil }.sorted { $0.id < $1.id }
    }

    /// Rejects a CRL that is older than the CA's active CRL.
    func checkIsNotOlder(_ contents: RevocationListContents, thanListOf authority: String) throws(CommandRefusal) {
        guard let active = state.revocationList(ofAuthority: authority) else { return }
        if contents.mayFollow(active.contents) || !contents.isOfKind(of: active.contents) { return }
        // A CA may restart its numbering with a new certificate.
        if active.isInherited, contents.supersedes(active.contents) { return }
        if contents.followsRestore, contents.latestUpdateAt > active.contents.latestUpdateAt { return }
        throw CommandRefusal(
            .revocationListOlder,
            "the CRL is older than the one held: number \(contents.number ?? "none") (hexadecimal) and thisUpdate \(contents.thisUpdateAt), "
                + "held are number \(active.contents.latestNumber ?? "none") and \(active.contents.latestUpdateAt)")
    }

    /// Returns the CRL from which a difference was computed, or rejects the command if it is no longer active.
    func baseList(_ id: String, ofAuthority authority: String) throws(CommandRefusal) -> RevocationListRecord {
        guard let active = state.revocationList(ofAuthority: authority), active.id == id else {
            throw .invalid("base", "must be the active CRL of the same CA")
        }
        return active
    }

    /// Returns the CRL with this ID if its upload is in progress, or rejects the command.
    func pendingList(_ id: String) throws(CommandRefusal) -> RevocationListRecord {
        guard let list = state.revocationLists[id], !list.isInForce else {
            throw CommandRefusal(
                .revocationListUnknown, "no such CRL is on its way: it was replaced, given up, or is in force already")
        }
        return list
    }
}

extension TrustState {
    fileprivate var retainedListsMax: Int {
        supports(.lastingRevocations)
            ? StateLimits.retainedRevocationListsMax : StateLimits.earlierRetainedRevocationListsMax
    }
}
