internal import HashTreeCollections
internal import TrustStore

/// The identities that an owner may have at trusted CAs and issuers. A revocation of the owner's name leaves them alone.
struct OtherIdentities {
    private static let namesMax: Int = 5

    /// Those that the cluster has seen.
    private(set) var entries: [PlanEntry] = []
    /// Names the sources about which it cannot know.
    private(set) var warnings: [String] = []

    init(of revocation: AccessRevocation, in view: TokenView, at now: Int64) {
        let holder: Match = revocation.holder
        let state: TrustState = view.state
        if holder.kind == .certificate, !holder.isJoint, state.cluster?.rebuild != nil,
            state.certificateEntry(everNamed: holder.id) == nil, state.issuedCertificates[holder.id] == nil
        {
            warnings = [
                "Not covered: a trust store entry whose renewal a restore has lost. To cover it, revoke the certificate by its file or its name."
            ]
        }
        guard holder.kind == .owner, revocation.extent != .descendants,
            !state.issuers.isEmpty || !state.authorities.isEmpty
        else { return }
        let own: String? = IssuerName.prefix(ofSubject: holder.id).flatMap { state.issuers[$0]?.name }
        let name = String(holder.id.dropFirst(own.map { $0.count + 1 } ?? 0))
        let issuers: [String] = state.issuers.keys.filter { $0 != own }.sorted()
        let resolver = Resolver(in: view, at: now, roles: revocation.roles)
        for subject in issuers.map({ "\($0):\(name)" }) + (own == nil ? [] : [name])
        where resolver.hasAccess(owner: subject) {
            entries.append(
                PlanEntry(
                    kind: "owner", id: subject, summary: "The credentials of \(subject), who may be the same person",
                    remedy: .revoke(subject, kind: .owner)))
        }
        let sources: [(String, [String])] = [
            ("certificates from trusted CAs", state.authorities.values.map(\.name).sorted()),
            ("sign-ins through issuers", issuers),
        ]
        let texts: [String] = sources.filter { !$1.isEmpty }.map { label, names in
            revocation.roles != nil || names.count > Self.namesMax
                ? label : "\(label) (\(names.joined(separator: ", ")))"
        }
        if !texts.isEmpty {
            warnings = [
                "Not covered: \(texts.joined(separator: " and ")). The cluster cannot tell whether this owner has any."
            ]
        }
    }
}
