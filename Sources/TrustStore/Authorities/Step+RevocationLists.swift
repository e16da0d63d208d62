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

    /// Rejects a CRL that is older than the CA's active CRL.
    func checkIsNotOlder(_ contents: RevocationListContents, thanListOf authority: String) throws(CommandRefusal) {
        guard let active = state.revocationList(ofAuthority: authority) else { return }
        if contents.mayFollow(active.contents) { return }
        throw CommandRefusal(
            .revocationListOlder,
            "the CRL is older than the one held: number \(contents.number ?? "none") (hexadecimal) and thisUpdate \(contents.thisUpdateAt), "
                + "held are number \(active.contents.number ?? "none") and \(active.contents.thisUpdateAt)")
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
