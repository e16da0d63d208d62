import Crypto
import EventLoop
import HashTreeCollections
import Logging
import Notation
import TrustStore

/// The CRL of the cluster's own CA. The leader signs it, once for all members: two signatures over the same list differ, and
/// whoever compares what two members serve would see two lists.
struct SignClusterList: Duty {
    /// From thisUpdate to nextUpdate. It is signed again when half of it is over, so that a cluster without a leader for days
    /// still serves one that holds.
    static let seconds: Int64 = 7 * 86_400

    /// What the list says may have changed since this leader looked.
    private var mayDiffer = true
    /// After an attempt to sign it that came to nothing.
    private var hold = HoldBack()

    mutating func perform(_ round: inout Round) {
        if !round.changed.isDisjoint(with: [.broadRevocations, .issuedCertificates, .members, .cluster, .clusterList]) { mayDiffer = true }
        guard let cluster = round.state.cluster else { return }
        let (time, former) = (round.logTime, round.state.clusterList)
        let isOld = former.map { time >= $0.thisUpdateAt + Self.seconds / 2 || $0.thisUpdateAt > time + SetTime.aheadSecondsMin } ?? false
        guard mayDiffer || isOld, !hold.isOn(now: round.now), round.proposals.begin("cluster list", now: round.now) else { return }
        let entries = ClusterList.entries(of: round.state)
        // Nobody looks for the list of a CA that issued nothing besides the members' own certificates.
        let isWanted = former != nil || !entries.isEmpty || !round.state.issuedCertificates.isEmpty
        let hash = ClusterList.hash(of: entries, by: [cluster.caCertificate] + (cluster.formerAuthority.map { [$0.certificate] } ?? []))
        // Until the log has the list, this is tried again.
        mayDiffer = isWanted && (isOld || former?.hash != hash)
        guard mayDiffer else { return }
        do {
            guard ClusterList.mayFit(entries.count) else { return sayTooLong(entries.count, round) }
            let draft = RevocationListDraft(number: (former?.number ?? 0) + 1, thisUpdateAt: time, nextUpdateAt: time + Self.seconds, entries: entries)
            func signed(_ authority: [UInt8], _ sealedKey: [UInt8]) throws -> [UInt8] {
                let key = try PrivateKey(pkcs8: round.identity.custody.open(sealedKey, for: .authorityKey))
                return try draft.signed(by: key, issuer: Certificate(der: authority))
            }
            let list = ClusterListRecord(
                number: draft.number, thisUpdateAt: draft.thisUpdateAt, nextUpdateAt: draft.nextUpdateAt, hash: hash, count: Int64(entries.count),
                der: try signed(cluster.caCertificate, cluster.sealedCAKey),
                formerDER: try cluster.formerAuthority.map { try signed($0.certificate, $0.sealedKey) })
            guard list.byteCount <= StateLimits.clusterListBytesMax else { return sayTooLong(entries.count, round) }
            round.propose(list)
        } catch {
            hold.begin(now: round.now)
            round.logger.error("failed to sign the cluster's CRL; retrying in ten minutes", metadata: ["reason": "\(error)"])
        }
    }

    private mutating func sayTooLong(_ count: Int, _ round: Round) {
        hold.begin(now: round.now)
        round.logger.error(
            "cannot renew the cluster's CRL: it would exceed \(StateLimits.clusterListBytesMax) bytes; retrying every ten minutes until enough revoked certificates have expired",
            metadata: ["entries": "\(count)"])
    }
}

/// What the cluster's CRL has to say. Values in, values out.
enum ClusterList {
    /// An entry has a serial number of an octet and a date at least, in two more sequences: with so many it cannot fit, and
    /// need not be signed to see that.
    private static let entryBytesMin = 20

    static func mayFit(_ count: Int) -> Bool { count <= StateLimits.clusterListBytesMax / entryBytesMin }

    /// The revoked ones among the certificates that the CA signed: clients' on record, those of members, and those of
    /// members that were removed, those from before a renewal among them, while they would hold.
    static func entries(of state: TrustState) -> [RevocationListDraft.Entry] {
        var entries: [RevocationListDraft.Entry] = []
        var members: [String: [UInt8]]?
        for record in state.certificateRevocations {
            guard case .certificate(let fingerprint) = record.target else { continue }
            if let issued = state.issuedCertificates[fingerprint] {
                entries.append(RevocationListDraft.Entry(serial: issued.serial, revokedAt: record.createdAt))
                continue
            }
            let known = members ?? memberSerials(state)
            members = known
            if let serial = known[fingerprint] { entries.append(RevocationListDraft.Entry(serial: serial, revokedAt: record.createdAt)) }
        }
        var listed = Set(entries.map(\.serial))
        entries += renewalEntries(of: state).filter { !listed.contains($0.serial) }
        listed = Set(entries.map(\.serial))
        for removed in state.removedMembers.values where !removed.isEphemeral {
            let serials = (SerialNumber.octets(ofCertificate: removed.certificate).map { [$0] } ?? []) + removed.formerCertificates.map(\.serial)
            for serial in serials where listed.insert(serial).inserted {
                entries.append(RevocationListDraft.Entry(serial: serial, revokedAt: removed.removedAt))
            }
        }
        return entries.sorted { $0.serial.lexicographicallyPrecedes($1.serial) }
    }

    /// Revoking any certificate of a renewed entry revokes all of its unexpired ones.
    private static func renewalEntries(of state: TrustState) -> [RevocationListDraft.Entry] {
        var times: [[UInt8]: Int64] = [:]
        for record in state.certificateRevocations {
            guard case .certificate(let fingerprint) = record.target, let entry = state.certificateEntry(everNamed: fingerprint),
                let history = entry.history
            else { continue }
            for issued in ([entry.fingerprint] + history.recentFingerprints).compactMap({ state.issuedCertificates[$0] }) {
                times[issued.serial] = min(times[issued.serial] ?? .max, record.createdAt)
            }
        }
        return times.map { RevocationListDraft.Entry(serial: $0.key, revokedAt: $0.value) }
    }

    private static func memberSerials(_ state: TrustState) -> [String: [UInt8]] {
        state.members.values.reduce(into: [:]) { $0[Hex.encode(SHA256.hash($1.certificate))] = SerialNumber.octets(ofCertificate: $1.certificate) }
    }

    /// - Parameter authorities: DER, of those that sign the list.
    static func hash(of entries: [RevocationListDraft.Entry], by authorities: [[UInt8]]) -> [UInt8] {
        let lines = authorities.map { Hex.encode(SHA256.hash($0)) } + entries.map { "\(Hex.encode($0.serial)) \($0.revokedAt)" }
        return SHA256.hash(lines.flatMap { Array("\($0)\n".utf8) })
    }
}
