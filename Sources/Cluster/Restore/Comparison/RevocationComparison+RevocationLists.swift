import HashTreeCollections
import Raft
import Tokens
import TrustStore

/// Compares the CRLs. A CRL that revokes nothing new counts too, because the previous one becomes overdue.
extension RevocationComparison {
    func revocationLists(in target: TrustState) -> [MissingRevocation] {
        guard !target.authorities.isEmpty else { return [] }
        let lists: [RevocationListRecord] = after.revocationLists.values.filter {
            $0.state != .uploading && $0.index > sinceIndex
        }
        return lists.sorted { $0.index < $1.index }.compactMap { list in
            guard let identity: String = after.identity(of: list) else { return nil }
            return missing(list, of: identity, in: target)?.made(by: list.createdBy, at: list.changedAt)
        }
    }

    /// A parent's CRL revokes a CA only through a certificate that the state has, and the target may lack that one.
    func compromisedAuthorities(in target: TrustState) -> [MissingRevocation] {
        let added: [String] = after.authorities.keys.filter { target.authorities[$0] == nil }
        guard !added.isEmpty else { return [] }
        let views: [TokenView] = [before, after, target].map(TokenView.init(ofAuthoritiesIn:))
        return added.sorted().map(views[1].authority(ofCertificate:)).compactMap { authority in
            let kept: TrustedCA = views[2].authority(authority.identity)
            guard authority.isRevoked, authority.revocation == nil, !views[0].authority(authority.identity).isRevoked,
                !kept.isRevoked, let record: AuthorityRecord = kept.certificates.first
            else { return nil }
            let revocation = Revoke(
                .certificate(fingerprint: record.fingerprint), reason: "its issuer lists it as compromised")
            return MissingRevocation("\(Self.name(of: record)) was listed as compromised", change: revocation)
        }
    }

    private func missing(_ list: RevocationListRecord, of identity: String, in target: TrustState) -> MissingRevocation?
    {
        let serials: [PackedSerials] = after.revocations(in: list).all
        let unknown: [PackedSerials] = serials.subtracting(target.serials(revokedBy: identity))
        // If no backup is old enough, `before` has this CRL already.
        let earlier: [PackedSerials] = before.lastCommandIndex < list.index ? before.serials(revokedBy: identity) : []
        let holder: AuthorityRecord? = target.holder(for: list, of: identity)
        let active: RevocationListContents? = holder.flatMap { target.revocationList(ofAuthority: $0.fingerprint) }?
            .contents
        let isLatest: Bool = replaces(active, list, of: identity)
        // The CA's latest CRL applies as a whole. In any other, the earlier revocations may have been released since.
        let isFirst: Bool = holder != nil && active == nil && list.inactiveFor == nil
        let missing: [PackedSerials] = isLatest || isFirst ? unknown : unknown.subtracting(earlier)
        let count: Int = missing.serialCount
        let effect: String = "revoked \(count) more \(count == 1 ? "certificate" : "certificates")"
        guard let holder else {
            // A trusted CA above it may accept its clients.
            let name: String = after.authorities[list.authority].map(Self.name(of:)) ?? "a removed CA"
            let fact: String = "the CRL of \(name), which is not restored, \(effect)"
            return count == 0 ? nil : MissingRevocation(fact, .manual, serials: missing)
        }
        guard count > 0 || isLatest else { return nil }

        let released: [PackedSerials] = earlier.subtracting(after.serials(revokedBy: identity))
        return MissingRevocation(
            "the CRL of \(Self.name(of: holder)) \(count == 0 ? "was renewed" : effect)",
            .revocationList(
                MissingRevocation.List(
                    authority: holder.fingerprint, record: list, isLatest: isLatest,
                    revocations: after.revocations(in: list), released: released)),
            serials: missing)
    }

    /// Whether a CRL is the CA's current one, and is newer than the target's.
    private func replaces(_ active: RevocationListContents?, _ list: RevocationListRecord, of identity: String) -> Bool
    {
        guard list.inactiveFor == nil else { return false }
        guard let active else {
            // If the dropped entries brought the first CRL, an empty one is dropped with it.
            return before.authorities(withIdentity: identity).allSatisfy {
                before.revocationList(ofAuthority: $0.fingerprint) == nil
            }
        }
        return active.isOlder(than: list.contents) || list.contents.latestUpdateAt > active.latestUpdateAt
    }
}

extension TrustState {
    /// The name and key of the CA that signed the CRL.
    fileprivate func identity(of list: RevocationListRecord) -> String? {
        list.inactiveFor ?? authorities[list.authority]?.identity
    }

    /// The certificate under which this state would store a CRL of another state.
    fileprivate func holder(for list: RevocationListRecord, of identity: String) -> AuthorityRecord? {
        let certificates: [AuthorityRecord] = authorities(withIdentity: identity)
        let withList: [AuthorityRecord] = certificates.filter { revocationList(ofAuthority: $0.fingerprint) != nil }
        return withList.first { $0.fingerprint == list.authority } ?? withList.first ?? certificates.first
    }

    /// The serial numbers in the active and retained CRLs of one CA.
    func serials(revokedBy issuer: String) -> [PackedSerials] {
        let lists = revocationLists.values.filter { $0.state != .uploading && identity(of: $0) == issuer }
        return lists.reduce([]) { $0.union(revocations(in: $1).all) }
    }
}
