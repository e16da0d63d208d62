import HashTreeCollections

extension Step {
    /// Removes the matching CRLs and their serial numbers.
    mutating func forgetLists(where isGone: (RevocationListRecord) -> Bool) {
        // Sorted, because the order of a hash map differs from process to process.
        for id in state.revocationLists.values.filter(isGone).map(\.id).sorted() {
            removeSerials(ofList: id)
            remove(RevocationListRecord.self, id)
        }
    }

    func checkFollows(_ contents: RevocationListContents, of authority: String) throws(CommandRefusal) {
        guard let held = state.revocationList(ofAuthority: authority), !contents.mayFollow(held.contents) else {
            return
        }
        throw CommandRefusal(
            .revocationListOlder,
            "the CRL is older than the one held: number \(contents.number ?? "none") (hexadecimal) and thisUpdate \(contents.thisUpdateAt), "
                + "held are number \(held.contents.number ?? "none") and \(held.contents.thisUpdateAt)")
    }

    func pendingList(_ id: String) throws(CommandRefusal) -> RevocationListRecord {
        guard let list = state.revocationLists[id], !list.isInForce else {
            throw CommandRefusal(
                .revocationListUnknown, "no such CRL is on its way: it was replaced, given up, or is in force already")
        }
        return list
    }
}
