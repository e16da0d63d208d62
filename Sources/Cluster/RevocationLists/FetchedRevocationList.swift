import Crypto
import Tokens
package import TrustStore

/// The result of importing or fetching the CRLs of one CA.
package struct FetchedRevocationList: Sendable {
    /// The list that is stored now.
    package let list: RevocationListRecord?
    /// False if it was active already.
    package internal(set) var isNew: Bool
    /// Why a delta CRL in an imported file was not applied.
    var deltaRefusal: RevocationListRefusal?
    /// Why the delta CRL could not be fetched. The CA's status reports it.
    var deltaError: String?
    var skipped: [RevocationListError] = []
    var undoneCount: Int = 0

    init(list: RevocationListRecord?, isNew: Bool) {
        self.list = list
        self.isNew = isNew
    }

    /// Whole sentences.
    package var warnings: [String] {
        var warnings: [String] = skipped.map { "A CRL in the file was skipped: \($0)." }
        if let deltaRefusal { warnings.append("The delta CRL is not applied: \(deltaRefusal).") }
        if undoneCount > 0 { warnings.append("The import undoes \(AuthorityWords.count(undoneCount, "revocation")).") }
        return warnings
    }
}
