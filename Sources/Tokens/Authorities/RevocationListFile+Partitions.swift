internal import Crypto
internal import TrustStore

extension RevocationListFile {
    /// Whether the newest complete CRL, which is the only one that is imported, omits another part of the file: a CRL for
    /// other certificates, or a wider CRL with further revocations. CRLs that were overdue at its time do not count.
    ///
    /// The time that this takes grows with the file, so it must not run on a loop.
    var hasOtherPartition: Bool {
        guard let newest: RevocationList = completeLists.first else { return false }
        return completeLists.contains { other in
            guard other.nextUpdateAt > newest.thisUpdateAt, !newest.contents.covers(other.contents) else {
                return false
            }
            guard other.contents.covers(newest.contents) else { return true }
            return other.serials.packed.subtracting(newest.serials.packed).serialCount > 0
        }
    }
}
