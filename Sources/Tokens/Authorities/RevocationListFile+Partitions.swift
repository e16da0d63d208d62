internal import Crypto
internal import TrustStore

/// Only one complete CRL of a file is imported. The time to choose it grows with the file, so this must not run on a loop.
extension RevocationListFile {
    /// The newest complete CRL. Among several partitions, the one in use is preferred, in whatever order they were signed.
    func completeList(following stored: RevocationListContents?) -> RevocationList? {
        guard let newest: RevocationList = completeLists.first else { return nil }
        guard let stored, hasPartition(omittedBy: newest) else { return newest }
        return currentLists.first { $0.contents.hasScope(of: stored) } ?? newest
    }

    /// Whether the file has a CRL for other certificates, or one with revocations that `chosen` neither has nor overrules.
    func hasPartition(omittedBy chosen: RevocationList) -> Bool {
        currentLists.contains { other in
            if chosen.contents.supersedes(other.contents) { return false }
            let areNested: Bool = other.contents.covers(chosen.contents) || chosen.contents.covers(other.contents)
            return !areNested || other.serials.packed.subtracting(chosen.serials.packed).serialCount > 0
        }
    }

    /// Omits the CRLs that were overdue when the newest one was issued.
    private var currentLists: [RevocationList] {
        guard let newest: RevocationList = completeLists.first else { return [] }
        return completeLists.filter { $0.nextUpdateAt > newest.thisUpdateAt }
    }
}
