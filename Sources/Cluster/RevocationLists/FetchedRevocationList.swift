import Crypto
import Tokens
package import TrustStore

/// The result of importing or fetching a CRL.
package struct FetchedRevocationList: Sendable {
    /// The CRL that is active now.
    package let list: RevocationListRecord?
    /// False if it was active already.
    package internal(set) var isNew: Bool
    /// Why a delta CRL in an imported file was left out.
    var deltaRefusal: DeltaRefusal?
    /// Why the delta CRL could not be fetched. The CA's status reports it.
    var deltaError: String?
    var skipped: [RevocationListError] = []
    var omitsPartition: Bool = false
    var omission: RevocationListImport.Omission?

    init(list: RevocationListRecord?, isNew: Bool) {
        self.list = list
        self.isNew = isNew
    }

    /// What was left out, in whole sentences.
    package var warnings: [String] {
        var warnings: [String] = skipped.map { "A CRL in the file was skipped: \($0)." }
        if let omission { warnings.append("A CRL in the file was skipped: \(omission).") }
        let isOmissionInStatus: Bool = list?.contents.omitsPartition ?? false
        if omitsPartition, !isOmissionInStatus {
            let problem: AuthorityProblem = .omittedPartition
            warnings.append("This CA is only partly checked: \(problem.detail). \(problem.advice)")
        }
        if let refusal: DeltaRefusal = deltaRefusal {
            warnings.append("The delta CRL is not applied: \(refusal).")
        }
        return warnings
    }
}
