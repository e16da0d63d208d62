package import Crypto
internal import TrustStore

/// Only one complete CRL of a file is imported. The time to choose it grows with the file, so this must not run on a loop.
extension RevocationListFile {
    /// A CA signs the CRLs of one publication within this time, and in any order.
    static let publicationSeconds: Int64 = 300

    /// Chooses the complete CRL to import. The first of these rules that finds one decides:
    ///
    /// 1. The newest candidate that can stand for the whole file.
    /// 2. The newest candidate for the partition that the cluster uses.
    /// 3. The newest CRL, even if it is overdue.
    ///
    /// - Parameter authority: The fingerprint of any certificate of the CA.
    package func completeList(for authority: String, in view: TokenView, at now: Int64) -> RevocationList? {
        guard let newest: RevocationList = completeLists.first else { return nil }
        let stored: RevocationListRecord? =
            view.state.revocationList(ofAuthority: authority) ?? view.authority(ofCertificate: authority).currentList
        let candidates: [RevocationList] = candidates(beside: newest, replacing: stored?.contents, at: now)

        // Rule 1.
        if let whole = candidates.first(where: { standsForFile($0, newest: newest, at: now) }) { return whole }

        // Rule 2.
        let pointsInUse: [String] = stored?.contents.points ?? []
        if let inUse = candidates.first(where: { $0.contents.overlaps(points: pointsInUse) }) { return inUse }

        // Rule 3.
        return newest
    }

    /// A candidate is current. It is also the newest CRL of the file, or at least as new as the stored one.
    private func candidates(beside newest: RevocationList, replacing stored: RevocationListContents?, at now: Int64)
        -> [RevocationList]
    {
        let current: [RevocationList] = currentLists(at: now)
        guard let stored else { return current }
        return current.filter { list in
            let isNewestInFile: Bool = list.hash == newest.hash
            return isNewestInFile || list.contents.hasBase(notOlderThanThatOf: stored)
        }
    }

    /// A CRL can stand for the whole file if all of these hold:
    ///
    /// 1. It is part of the last publication.
    /// 2. Its scope includes that of every other CRL.
    /// 3. It omits none of their revocations.
    /// 4. It is as useful as the newest CRL. A less useful one is chosen only if the newest one would lose revocations.
    private func standsForFile(_ list: RevocationList, newest: RevocationList, at now: Int64) -> Bool {
        let ageSeconds: Int64 = newest.thisUpdateAt - list.thisUpdateAt
        guard ageSeconds <= Self.publicationSeconds else { return false }
        guard currentLists(at: now).allSatisfy({ list.contents.covers($0.contents) }) else { return false }
        guard !hasRevocations(omittedBy: list, at: now) else { return false }
        return list.isAsUseful(as: newest) || hasRevocations(omittedBy: newest, at: now)
    }

    /// Whether the file has a CRL that is neither wider nor narrower than `chosen`.
    func hasPartition(beside chosen: RevocationList, at now: Int64) -> Bool {
        currentLists(at: now).contains { other in
            let isWider: Bool = other.contents.covers(chosen.contents)
            let isNarrower: Bool = chosen.contents.covers(other.contents)
            return !isWider && !isNarrower
        }
    }

    /// Whether the file has a revocation that `chosen` does not list. A CRL that `chosen` overrules does not count,
    /// because the CA has dropped that revocation.
    func hasRevocations(omittedBy chosen: RevocationList, at now: Int64) -> Bool {
        let others: [RevocationList] = currentLists(at: now).filter { !chosen.overrules($0) }
        return others.contains { $0.serials.packed.subtracting(chosen.serials.packed).serialCount > 0 }
    }

    /// Whether importing `chosen` loses the location of the delta CRLs, because only a CRL that is still needed
    /// announces it.
    func hasDeltas(omittedBy chosen: RevocationList, at now: Int64) -> Bool {
        if chosen.announcesDeltas { return false }
        let stillNeeded: [RevocationList] = currentLists(at: now).filter { !chosen.contents.supersedes($0.contents) }
        return stillNeeded.contains(where: \.announcesDeltas)
    }

    /// The complete CRLs that are not overdue, newest first.
    private func currentLists(at now: Int64) -> [RevocationList] { completeLists.filter { now < $0.nextUpdateAt } }
}

extension RevocationList {
    fileprivate var announcesDeltas: Bool { deltaPoints != nil }

    /// Whether this CRL covers the other one, and is strictly newer.
    fileprivate func overrules(_ other: RevocationList) -> Bool {
        contents.supersedes(other.contents) && !contents.isTied(with: other.contents)
    }

    /// Whether this CRL stays current about as long as the other one, and announces delta CRLs if that one does.
    fileprivate func isAsUseful(as other: RevocationList) -> Bool {
        let isDueEarlier: Bool = other.nextUpdateAt - nextUpdateAt > RevocationListFile.publicationSeconds
        let lacksDeltas: Bool = other.announcesDeltas && !announcesDeltas
        return !isDueEarlier && !lacksDeltas
    }
}
