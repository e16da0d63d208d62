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

    private static let inputs: Set<StateCollection> = [
        .broadRevocations, .members, .cluster, .clusterList, .clusterListEntries,
    ]

    /// What the list says may have changed since this leader looked.
    private var mayDiffer = true
    /// After an attempt to sign it that came to nothing.
    private var hold = HoldBack()
    /// The fingerprint of an expired certificate whose record awaits the next sweep.
    private var forgettable: String?

    mutating func perform(_ round: inout Round) {
        if !round.changed.isDisjoint(with: Self.inputs) { mayDiffer = true }
        followIssuedCertificates(in: round)
        let signer = ClusterListSigner(state: round.state, custody: round.identity.custody, time: round.logTime)
        guard signer.mayBeWanted, mayDiffer || signer.isOld, !hold.isOn(now: round.now) else { return }
        let isSent: Bool = round.send("cluster list") { [logger = round.logger] context in
            let outcome: ClusterListSigner.Outcome? = try? await context.shared.loop.runLong { signer.next() }
            return { duties, now in
                duties.with(Self.self) { $0.ended(with: outcome, logger: logger, now: now) }
                guard case .change(let change)? = outcome else { return [] }
                return [change]
            }
        }
        if isSent { mayDiffer = false }
    }

    /// Issuing a certificate does not change an existing CRL. Deleting the record of an expired one can.
    private mutating func followIssuedCertificates(in round: Round) {
        let needsFirstList: Bool = round.state.clusterList == nil && round.changed.contains(.issuedCertificates)
        let wasSwept: Bool = forgettable.map { round.state.issuedCertificates[$0] == nil } ?? false
        if needsFirstList || wasSwept { mayDiffer = true }
        forgettable = round.state.forgettableCertificates(at: round.logTime).makeIterator().next()?.fingerprint
    }

    /// - Parameter outcome: Nil if no thread was free.
    private mutating func ended(with outcome: ClusterListSigner.Outcome?, logger: Logger, now: MonotonicInstant) {
        switch outcome {
        case .upToDate?: return
        case .change?, nil: break
        case .failed(let reason)?:
            hold.begin(now: now)
            logger.error("failed to sign the cluster's CRL; retrying in ten minutes", metadata: ["reason": "\(reason)"])
        }
        // Until the log has the list, this is tried again.
        mayDiffer = true
    }
}

/// What the cluster's CRL has to say. Values in, values out.
enum ClusterList {
    /// The revoked ones among the certificates that the CA signed: clients' on record, those of members, and those of
    /// members that were removed, those from before a renewal among them, while they would hold.
    static func entries(of state: TrustState) -> [ClusterListEntry] {
        var times: [[UInt8]: Int64] = [:]
        let members: [String: [UInt8]] = memberSerials(state)
        // The oldest revocation of a certificate comes last.
        for record in state.certificateRevocations() {
            for issued in state.issuedCertificates(endedBy: record) { times[issued.serial] = record.createdAt }
            if case .certificate(let fingerprint) = record.target, let serial = members[fingerprint] { times[serial] = record.createdAt }
        }
        for removed in state.removedMembers.values where !removed.isEphemeral {
            let serials = (SerialNumber.octets(ofCertificate: removed.certificate).map { [$0] } ?? []) + removed.formerCertificates.map(\.serial)
            for serial in serials where times[serial] == nil { times[serial] = removed.removedAt }
        }
        return times.map { ClusterListEntry(serial: $0.key, revokedAt: $0.value) }.sorted { $0.serial.lexicographicallyPrecedes($1.serial) }
    }

    private static func memberSerials(_ state: TrustState) -> [String: [UInt8]] {
        state.members.values.reduce(into: [:]) { $0[Hex.encode(SHA256.hash($1.certificate))] = SerialNumber.octets(ofCertificate: $1.certificate) }
    }

    /// - Parameter authorities: DER, of those that sign the list.
    static func hash(of entries: [ClusterListEntry], by authorities: [[UInt8]]) -> [UInt8] {
        let lines = authorities.map { Hex.encode(SHA256.hash($0)) } + entries.map { "\(Hex.encode($0.serial)) \($0.revokedAt)" }
        return SHA256.hash(lines.flatMap { Array("\($0)\n".utf8) })
    }
}
