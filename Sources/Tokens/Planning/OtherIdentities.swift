internal import HashTreeCollections
internal import TrustStore

/// The other identities that a holder may have, which a revocation does not cover. There are two cases:
///
/// - An owner may also have identities at trusted CAs and issuers.
/// - After a restore, an unknown certificate may belong to a trust store entry that has another fingerprint.
struct OtherIdentities {
    /// The owner's possible identities that the cluster has seen, and that still have access.
    private(set) var entries: [PlanEntry] = []
    /// About identities that the cluster cannot find.
    private(set) var warnings: [String] = []

    init(of revocation: AccessRevocation, in view: TokenView, at now: Int64) {
        let holder: Match = revocation.holder
        let state: TrustState = view.state
        if Self.mayBeLostRenewal(holder, in: state) {
            warnings = [
                "Not covered: a trust store entry whose renewal a restore has lost. To cover it, revoke the certificate by its file or its name."
            ]
        }
        let hasExternalSources = !state.issuers.isEmpty || !state.authorities.isEmpty
        guard holder.kind == .owner, revocation.extent != .descendants, hasExternalSources else { return }

        // A subject of an external issuer has the form `ISSUER:NAME`. This is nil for any other subject.
        let ownIssuer: String? = state.issuer(ofPrefixedSubject: holder.id)?.name
        let otherIssuers: [String] = state.issuers.keys.filter { $0 != ownIssuer }.sorted()
        let followsTheft: Bool = revocation.extent != .own
        let resolver = Resolver(in: view, at: now, roles: revocation.roles)
        let address: String = state.person(holder.id)?.email ?? holder.id
        var sameAddress: [String] = [address] + PersonAddress(address, in: state).people.map(\.subject)
        if address != holder.id {
            sameAddress += PersonAddress(address, in: state, roles: revocation.roles).spellings
        }
        for subject in Self.subjects(like: holder.id, of: ownIssuer, at: otherIssuers) + sameAddress
        where subject != holder.id && resolver.hasAccess(owner: subject) {
            entries.append(
                PlanEntry(
                    kind: "owner", id: subject, summary: "The credentials of \(subject), who may be the same person",
                    remedy: .revoke(subject, kind: .owner, options: followsTheft ? ["--with-descendants"] : [])))
        }

        if state.authorities.values.contains(where: { followsTheft || $0.access == .administrator }) {
            warnings.append(
                "Not covered: certificates from trusted CAs. If this owner has one, revoke it by its file or at its CA."
            )
        }
    }

    /// Whether the holder is a fingerprint of which a restored cluster has no record. It may come from a renewal after
    /// the backup. The entry then has an older fingerprint, which the revocation does not cover.
    private static func mayBeLostRenewal(_ holder: Match, in state: TrustState) -> Bool {
        // `isJoint` is set if the user gave the whole certificate. Its serial number identifies the entry, so the
        // resolver has already matched that too. `rebuild` is set once the cluster has been restored or recovered.
        guard holder.kind == .certificate, !holder.isJoint, state.cluster?.rebuild != nil else { return false }
        return state.certificateEntry(everNamed: holder.id) == nil && state.issuedCertificates[holder.id] == nil
    }

    /// The subjects that have the same name at the other issuers, or in the cluster itself.
    private static func subjects(like subject: String, of ownIssuer: String?, at otherIssuers: [String]) -> [String] {
        guard let ownIssuer else { return otherIssuers.map { "\($0):\(subject)" } }
        let name = String(subject.dropFirst(ownIssuer.count + ":".count))
        return otherIssuers.map { "\($0):\(name)" } + [name]
    }
}
