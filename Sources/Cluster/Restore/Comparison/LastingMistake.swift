import HashTreeCollections
import TrustStore

/// Explains what remains of a dropped CRL, because the CA's later and future CRLs build on it.
enum LastingMistake {
    /// - Parameters:
    ///   - dropped: The states before and after the mistake.
    ///   - end: The last state of the mistake's history.
    ///   - target: The restored state, with the later revocations.
    static func warnings(about dropped: RevocationComparison, end: TrustState, in target: TrustState) -> [String] {
        var identities: Set<String> = []
        var warnings: [String] = []
        for authority in target.authorities.values.sorted(by: { $0.fingerprint < $1.fingerprint }) {
            guard identities.insert(authority.identity).inserted else { continue }
            let intended: [PackedSerials] = dropped.before.serials(revokedBy: authority.identity)
            let mistaken: [PackedSerials] = dropped.after.serials(revokedBy: authority.identity)
            let restored: [PackedSerials] = target.serials(revokedBy: authority.identity)
            let latest: [PackedSerials] = end.serials(revokedBy: authority.identity)
            let name: String = RevocationComparison.name(of: authority)

            let added: [PackedSerials] = mistaken.subtracting(intended)
            let repeatedCount: Int = added.serialCount - added.subtracting(restored).serialCount
            if repeatedCount > 0 {
                warnings.append(
                    "a later CRL of \(name) keeps \(repeatedCount) of the mistake's revocations in effect. To undo "
                        + "them, correct the CRL at the CA, and import it with --accept-removals.")
            } else if !added.isEmpty, added.subtracting(latest) != added {
                warnings.append(
                    "the mistake added \(added.serialCount) of the revocations in the CRL of \(name). Correct the CRL "
                        + "at the CA, or the next import or fetch revokes those certificates again.")
            }
            let released: [PackedSerials] = intended.subtracting(mistaken).subtracting(latest)
            if !released.isEmpty, end.authorities[authority.fingerprint] != nil {
                warnings.append(
                    "the mistake removed \(released.serialCount) of the revocations in the CRL of \(name). Revoke those "
                        + "certificates again at the CA, or the next import or fetch releases any that were on hold.")
            }
        }
        return warnings
    }
}
