import HashTreeCollections
import Raft

/// The revocation of an owner or of descendants skips the certificates that are revoked already, because there can be
/// very many. It still covers them. An undo therefore looks for such a revocation before it lets a certificate work.
extension TrustState {
    /// What decides whether a revocation covers a certificate.
    private struct CertificateOrigin {
        let names: [String]
        let createdAt: Int64
        let trace: IssuanceTrace

        /// Within one second, the trace shows whether the issuer's state already had the revocation.
        func precedes(_ revocation: BroadRevocationRecord) -> Bool {
            guard createdAt == revocation.createdAt else { return createdAt < revocation.createdAt }
            return trace.steps.allSatisfy { $0.index < revocation.index }
        }
    }

    /// Stands for all permanent revocations of descendants. Their certificates could always be undone one by one, so a
    /// part of this group can be undone by its own ID.
    private static let permanentGroup = RevocationGroup(id: "permanent")

    /// The group of another revocation that covers the same certificate as `record`. Nil if there is none.
    func group(covering record: BroadRevocationRecord) -> RevocationGroup? {
        guard follows(.reversibleRevocations), case .certificate(let fingerprint) = record.target,
            let origin: CertificateOrigin = origin(ofCertificate: fingerprint)
        else { return nil }
        let ofDescendants: [DescendantRevocationRecord] = origin.trace.steps.flatMap { step in
            descendantRevocations(of: step.principal).filter { $0.covers(step) }
        }
        let ofOwners: [BroadRevocationRecord] = origin.names.flatMap { name in
            revocations(named: RevocationTarget.name(ofSubject: name)).filter { owner in
                // A part may have got its ID from an undo, so its index says nothing about its age.
                record.group?.isPart == true ? origin.precedes(owner) : record.index < owner.index
            }
        }
        let groups: [RevocationGroup] =
            ofDescendants.map { $0.group ?? Self.permanentGroup } + ofOwners.compactMap(\.group)
        return groups.first { $0.id != record.group?.id }
    }

    /// The revocations of subjects and certificates in a group, oldest first.
    func revocations(inGroup id: String) -> [BroadRevocationRecord] {
        records(BroadRevocationRecord.byGroup, at: IndexRank(hashing: id))
            .filter { $0.group?.id == id }
            .sorted { $0.index < $1.index }
    }

    /// The ID to undo in order to undo `record`. For a part of a group, it is that of the group's main revocation.
    package func undoID(of record: BroadRevocationRecord) -> String {
        guard let group: RevocationGroup = record.group, group.isPart else { return record.id }
        if let descendants = descendantRevocations(inGroup: group.id).first { return descendants.id }
        return revocations(inGroup: group.id).first { $0.target.kind == .subject }?.id ?? record.id
    }

    private func origin(ofCertificate fingerprint: String) -> CertificateOrigin? {
        if let entry: TrustedCertificateRecord = certificateEntry(everNamed: fingerprint) {
            return CertificateOrigin(
                names: entry.previousNames + [entry.name], createdAt: entry.createdAt, trace: entry.trace)
        }
        guard let issued: IssuedCertificateRecord = issuedCertificates[fingerprint] else { return nil }
        return CertificateOrigin(names: [issued.subject], createdAt: issued.issuedAt, trace: issued.trace)
    }
}
