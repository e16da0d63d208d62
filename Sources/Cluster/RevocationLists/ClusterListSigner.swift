import Crypto
import HashTreeCollections
import TrustStore

/// Signs the next CRL of the cluster CA. The time that this takes grows with the CRL, so it must not run on a loop.
struct ClusterListSigner: Sendable {
    enum Outcome: Sendable {
        case upToDate
        case change(any Change)
        case failed(reason: String)
    }

    /// A consumer whose clock is slow would reject a CRL that is dated now.
    static let backdatedSeconds: Int64 = 300

    let state: TrustState
    let custody: KeyCustody
    /// Unix seconds.
    let time: Int64

    /// False if the CA has issued nothing except the certificates of its current members, and none of them is revoked.
    var mayBeWanted: Bool {
        state.clusterList != nil || !state.issuedCertificates.isEmpty || !state.removedMembers.isEmpty
            || state.certificateRevocations().contains { _ in true }
    }

    /// Whether the CRL must be signed again even if its entries are unchanged.
    var isOld: Bool {
        guard let signedAt: Int64 = state.clusterList?.thisUpdateAt else { return false }
        let isHalfExpired = time >= signedAt + SignClusterList.seconds / 2
        let isFromFuture = signedAt > time + SetTime.aheadSecondsMin
        return isHalfExpired || isFromFuture
    }

    /// Returns the next change that brings the stored CRL up to date.
    func next() -> Outcome {
        guard let cluster: ClusterRecord = state.cluster else { return .upToDate }
        let wanted: [ClusterListEntry] = ClusterList.entries(of: state)
        guard needsSigning(wanted, cluster) else { return .upToDate }
        do {
            return .change(try revision(toward: wanted, cluster))
        } catch {
            return .failed(reason: "\(error)")
        }
    }

    private func needsSigning(_ wanted: [ClusterListEntry], _ cluster: ClusterRecord) -> Bool {
        let needsList = state.clusterList != nil || !wanted.isEmpty || !state.issuedCertificates.isEmpty
        guard needsList else { return false }
        let storesEntriesAsRows = state.clusterList?.layout != nil
        let hasWrongRows = storesEntriesAsRows && Set(state.clusterListEntries) != Set(wanted)
        return isOld || hasWrongRows || state.clusterList?.hash != hash(of: wanted, cluster)
    }

    /// Takes as many changes as one log entry holds, beginning with the oldest revocations. A revision whose `list` is
    /// nil only changes the stored entries, and leaves the signed CRL as it is.
    private func revision(toward wanted: [ClusterListEntry], _ cluster: ClusterRecord) throws -> ReviseClusterList {
        let stored = Set<ClusterListEntry>(state.clusterListEntries)
        let wantedSerials = Set<[UInt8]>(wanted.map(\.serial))
        let obsolete: [ClusterListEntry] = stored.filter { !wantedSerials.contains($0.serial) }
        let missing: [ClusterListEntry] = wanted.filter { !stored.contains($0) }.sorted { $0.revokedAt < $1.revokedAt }
        // Removals go first only if the table needs the room, because a missing entry is worse than an obsolete one.
        let room: Int = max(0, StateLimits.clusterListEntriesMax - stored.count)
        let added = Array(missing.prefix(min(room, ReviseClusterList.changesMax)))
        let removed = Array(obsolete.prefix(ReviseClusterList.changesMax - added.count))

        // A partial CRL must not replace a whole one, which may list certificates that are not stored yet.
        if state.clusterList?.layout == nil, added.count < missing.count {
            return ReviseClusterList(removed: removed, added: added, list: nil)
        }
        let replaced = Set<[UInt8]>((removed + added).map(\.serial))
        let entries: [ClusterListEntry] = stored.filter { !replaced.contains($0.serial) } + added
        let list: ClusterListRecord = try signed(
            entries.sorted { $0.serial.lexicographicallyPrecedes($1.serial) }, cluster)
        return ReviseClusterList(removed: removed, added: added, list: try ClusterListBytes.split(list, entries))
    }

    /// Backdating must not put a CRL before its predecessor.
    private var thisUpdateAt: Int64 {
        let previous: Int64 = min(state.clusterList?.thisUpdateAt ?? 0, time)
        return max(time - Self.backdatedSeconds, previous)
    }

    private func signed(_ entries: [ClusterListEntry], _ cluster: ClusterRecord) throws -> ClusterListRecord {
        let draft = RevocationListDraft(
            number: (state.clusterList?.number ?? 0) + 1, thisUpdateAt: thisUpdateAt,
            nextUpdateAt: time + SignClusterList.seconds,
            entries: entries.map { RevocationListDraft.Entry(serial: $0.serial, revokedAt: $0.revokedAt) })
        func sign(as authority: [UInt8], _ sealedKey: [UInt8]) throws -> [UInt8] {
            let key = try PrivateKey(pkcs8: custody.open(sealedKey, for: .authorityKey))
            return try draft.signed(by: key, issuer: Certificate(der: authority))
        }
        return ClusterListRecord(
            number: draft.number, thisUpdateAt: draft.thisUpdateAt, nextUpdateAt: draft.nextUpdateAt,
            hash: hash(of: entries, cluster), count: Int64(entries.count),
            der: try sign(as: cluster.caCertificate, cluster.sealedCAKey),
            formerDER: try cluster.formerAuthority.map { try sign(as: $0.certificate, $0.sealedKey) })
    }

    private func hash(of entries: [ClusterListEntry], _ cluster: ClusterRecord) -> [UInt8] {
        var authorities: [[UInt8]] = [cluster.caCertificate]
        if let former = cluster.formerAuthority { authorities.append(former.certificate) }
        return ClusterList.hash(of: entries, by: authorities)
    }
}
