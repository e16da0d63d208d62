package import Crypto
internal import TrustStore

/// Only one complete CRL of a file is imported. These rules choose it without losing any of the file's revocations.
extension RevocationListFile {
    /// Chooses the newest CRL. If that would lose revocations, chooses the newest one that covers all the others.
    ///
    /// The time that this takes grows with the file, so it must not run on a loop.
    ///
    /// - Returns: False if either choice would lose revocations.
    package mutating func chooseCompleteList() -> Bool {
        if completeLists.isEmpty || losesNoRevocation(choosing: 0) { return true }
        var widest: Int = 0
        for (position, list) in completeLists.enumerated() where !completeLists[widest].contents.covers(list.contents) {
            if list.contents.covers(completeLists[widest].contents) { widest = position }
        }
        guard losesNoRevocation(choosing: widest) else { return false }
        prefer(widest)
        return true
    }

    /// Whether the file has a current CRL for other certificates than those of the chosen CRL.
    var hasOtherPartition: Bool {
        guard let chosen: RevocationListContents = completeLists.first?.contents else { return false }
        return completeLists.contains { other in
            let isCurrent: Bool = other.nextUpdateAt > chosen.thisUpdateAt
            return isCurrent && !chosen.covers(other.contents) && !other.contents.covers(chosen)
        }
    }

    private func losesNoRevocation(choosing position: Int) -> Bool {
        let chosen: RevocationList = completeLists[position]
        return completeLists.enumerated().allSatisfy { otherPosition, other in
            // A later CRL for the same certificates may end a hold, or omit an expired certificate.
            let isReplaced: Bool = otherPosition >= position && chosen.contents.covers(other.contents)
            return isReplaced || other.serials.packed.subtracting(chosen.serials.packed).serialCount == 0
        }
    }
}
