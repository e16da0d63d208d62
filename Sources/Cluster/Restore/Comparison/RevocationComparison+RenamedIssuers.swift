import HashTreeCollections
import TrustStore

extension RevocationComparison {
    /// The revocations and suspensions at each issuer that the target has under another name.
    func renamedIssuers(in target: TrustState) -> [MissingRevocation] {
        var missing: [MissingRevocation] = []
        for kept in target.issuers.values.sorted(by: { $0.name < $1.name }) {
            guard let renamed: IssuerRecord = after.issuer(of: kept.issuer), renamed.name != kept.name else { continue }
            let stored: Int64? = target.broadRevocations[RevocationTarget.name(ofIssuer: kept.name)]?.target.before
            if let cutoff: Int64 = after.latestCutoff(ofIssuer: renamed.name), cutoff > stored ?? 0,
                cutoff != before.latestCutoff(ofIssuer: kept.name)
            {
                let fact: String = "users of the issuer \(kept.name) were revoked under its name \(renamed.name)"
                missing.append(
                    MissingRevocation(fact, change: Revoke(.issuer(kept.name, before: cutoff), reason: fact)))
            }
            for suspension in after.suspensions(ofIssuer: renamed.name, renamedTo: kept.name)
            where target.suspension(of: suspension.subject) == nil {
                let fact: String = "\(suspension.subject) was suspended under the issuer name \(renamed.name)"
                missing.append(MissingRevocation(fact, change: SuspendSubject(suspension.subject, reason: fact)))
            }
        }
        return missing
    }
}
