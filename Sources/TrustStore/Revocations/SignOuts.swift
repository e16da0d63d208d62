import HashTreeCollections

/// Revocations that come from back-channel logouts. They share a table with the revocations that administrators create.
package enum SignOuts {
    /// Logouts may fill the table up to `broadRevocationsMax`. Other revocations may use this many more rows, so that logouts
    /// cannot crowd them out. The rows are additional, so a table that an earlier version filled has them too.
    package static let reservedRows: Int = 20_000
    /// The authentication method of a logout in the log.
    package static let method = "logout-token"

    /// This text is stored, and identifies logouts among the revocations. Do not change it.
    package static func reason(issuer: String) -> String { "signed out at \(issuer)" }

    /// How long the logout of a subject is stored: until every token that the cluster issued before it has expired.
    /// It is stored at least as long as a token of the user's session at the issuer can be valid.
    static func retentionSeconds(in state: TrustState) -> Int64 {
        let lifetimes = state.signingKeys.values.map(\.tokenSecondsMax) + [state.settings.tokenSecondsMax]
        return lifetimes.reduce(Revoke.sessionSecondsMax, max)
    }

    /// The name of the issuer, if the record is the logout of a subject.
    static func issuer(of record: BroadRevocationRecord) -> String? {
        guard case .subject(let subject, _) = record.target, let name = IssuerName.prefix(ofSubject: subject) else {
            return nil
        }
        let isLogout: Bool = record.createdBy == name && record.reason == reason(issuer: name)
        return isLogout ? name : nil
    }

    /// Whether storing a revocation of `target` is unnecessary, because others reject its tokens and an undo cannot
    /// change that unnoticed. This is unrelated to the flag `BroadRevocationRecord.isCovered`.
    package static func isCovered(_ target: Revoke.Target, in state: TrustState, at now: Int64) -> Bool {
        // The stored form of the target has `now` as its cutoff if it names none.
        let wanted: RevocationTarget = Revoke(target, reason: nil).target(at: now)
        guard let stored = state.broadRevocations[wanted.name] else { return false }
        guard stored.canBeWithdrawn else { return stored.target.includes(wanted) }
        return state.revocations(named: wanted.name).contains { record in
            guard issuer(of: record) != nil else { return false }
            return record.target == wanted || (record.absorbedCutoff ?? .min) >= (wanted.before ?? .max)
        }
    }
}
