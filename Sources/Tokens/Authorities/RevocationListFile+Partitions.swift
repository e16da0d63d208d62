package import Crypto
internal import TrustStore

/// Only one complete CRL of a file is imported. The time to choose it grows with the file, so this must not run on a loop.
extension RevocationListFile {
    /// A CA signs the CRLs of one publication within this time, and in any order.
    static let publicationSeconds: Int64 = 300

    /// Prefers a CRL of the last publication that includes all others, and then the newest one for the partition in use.
    ///
    /// - Parameter authority: The fingerprint of any certificate of the CA.
    package func completeList(for authority: String, in view: TokenView, at now: Int64) -> RevocationList? {
        guard let newest: RevocationList = completeLists.first else { return nil }
        let inUse: RevocationListRecord? =
            view.state.revocationList(ofAuthority: authority) ?? view.currentList(ofAuthority: authority)
        let current: [RevocationList] = currentLists(at: now)
        let candidates: [RevocationList] = current.filter { list in
            guard list.hash != newest.hash, let stored: RevocationListContents = inUse?.contents else { return true }
            return list.contents.hasBase(notOlderThanThatOf: stored)
        }
        let whole: RevocationList? = candidates.first { list in
            let coversAll: Bool = current.allSatisfy { list.contents.covers($0.contents) }
            let isRecent: Bool = newest.thisUpdateAt - list.thisUpdateAt <= Self.publicationSeconds
            guard coversAll, isRecent, !hasRevocations(omittedBy: list, at: now) else { return false }
            return Self.staysAsCurrent(list, as: newest) || hasRevocations(omittedBy: newest, at: now)
        }
        return whole ?? candidates.first { $0.contents.overlaps(points: inUse?.contents.points ?? []) } ?? newest
    }

    /// Whether the file has a CRL that is neither wider nor narrower than `chosen`.
    func hasPartition(beside chosen: RevocationList, at now: Int64) -> Bool {
        currentLists(at: now).contains { !$0.contents.covers(chosen.contents) && !chosen.contents.covers($0.contents) }
    }

    /// Whether the file has a revocation that `chosen` neither lists nor overrules.
    func hasRevocations(omittedBy chosen: RevocationList, at now: Int64) -> Bool {
        currentLists(at: now).contains { other in
            if chosen.contents.supersedes(other.contents), !chosen.contents.isTied(with: other.contents) {
                return false
            }
            return other.serials.packed.subtracting(chosen.serials.packed).serialCount > 0
        }
    }

    /// Whether only a CRL that `chosen` does not overrule announces delta CRLs.
    func hasDeltas(omittedBy chosen: RevocationList, at now: Int64) -> Bool {
        guard chosen.deltaPoints == nil else { return false }
        return currentLists(at: now).contains { $0.deltaPoints != nil && !chosen.contents.supersedes($0.contents) }
    }

    private static func staysAsCurrent(_ list: RevocationList, as newest: RevocationList) -> Bool {
        let lagSeconds: Int64 = newest.nextUpdateAt - list.nextUpdateAt
        let lacksDeltas: Bool = list.deltaPoints == nil && newest.deltaPoints != nil
        return lagSeconds <= publicationSeconds && !lacksDeltas
    }

    private func currentLists(at now: Int64) -> [RevocationList] { completeLists.filter { now < $0.nextUpdateAt } }
}
