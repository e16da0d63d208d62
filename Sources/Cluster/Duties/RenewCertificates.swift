import Crypto
import EventLoop
import HashTreeCollections
import Logging
import Raft
import Tokens
import TrustStore

/// Renews member certificates and the server certificate when a third of their lifetime remains. The keys are kept, so
/// nothing else changes.
///
/// Renewal does not need a valid certificate, because members authenticate each other by key. A cluster that was shut
/// down for a year can still elect a leader, which then renews the expired certificates.
struct RenewCertificates: Duty {
    /// The limit per round. Parsing the certificates of hundreds of members in one round would delay heartbeats.
    static let readAtOnceMax = 8

    private static let secondsPerDay: Int64 = 86_400

    private var scans = Throttle(.seconds(60))
    /// The members that the current scan has not reached yet.
    private var unread: ArraySlice<MemberID> = []
    /// When the expiry of a custom server certificate was last logged, in Unix seconds.
    private var expiryLoggedAt: Int64 = 0

    mutating func perform(_ round: inout Round) {
        // After a CA rotation, all certificates must be reissued immediately.
        if round.changed.contains(.cluster) { scans.reset() }
        guard let cluster = round.state.cluster else { return }
        let beginsScan = unread.isEmpty && scans.admits(round.now)
        if beginsScan { unread = round.state.members.keys.sorted()[...] }

        let dueMembers: [MemberRecord] = takeDueMembers(cluster, round)
        // The server certificate is checked once per scan.
        var dueServer: Certificate?
        if beginsScan, let der = cluster.serverCertificate.first, let server = try? Certificate(der: der) {
            // The cluster cannot renew a certificate that an operator supplied.
            if cluster.isServerCertificateOperators {
                logIfExpiring(custom: server, round)
            } else if Self.isDue(server: server, cluster, at: round.time) {
                dueServer = server
            }
        }

        guard !dueMembers.isEmpty || dueServer != nil else { return }
        do {
            let authority = try Certificate(der: cluster.caCertificate)
            let key = try PrivateKey(pkcs8: round.identity.custody.open(cluster.sealedCAKey, for: .authorityKey))
            for member in dueMembers { try renew(member, authority, key, &round) }
            if let dueServer { try renew(dueServer, cluster, authority, key, &round) }
        } catch {
            round.logger.error("failed to renew certificates", metadata: ["reason": "\(error)"])
        }
    }

    /// Advances the scan by a few members, and returns those whose certificates must be renewed.
    private mutating func takeDueMembers(_ cluster: ClusterRecord, _ round: Round) -> [MemberRecord] {
        let members: [MemberRecord] = unread.prefix(Self.readAtOnceMax).compactMap { round.state.members[$0] }
        unread = unread.dropFirst(Self.readAtOnceMax)
        return members.filter { isDue($0, cluster, round) }
    }

    private func renew(_ member: MemberRecord, _ authority: Certificate, _ key: PrivateKey, _ round: inout Round) throws
    {
        let former = try Certificate(der: member.certificate)
        let certificate = try Founding.makeMemberCertificate(
            former.publicKey, clusterID: round.identity.clusterID, member: member.id, authority: authority, key,
            now: round.time, isVerifier: member.isVerifier)
        round.logger.notice(
            "renewing a member's certificate",
            metadata: ["member": "\(member.name)", "former_until": "\(former.notAfterAt)"])
        let hasExpired = former.notAfterAt < round.time
        let record = hasExpired ? nil : FormerCertificateRecord(serial: former.serial, expiresAt: former.notAfterAt)
        round.propose(
            RenewMemberCertificate(member.id, publicKey: member.publicKey, certificate: certificate.der, former: record)
        )
    }

    private func renew(
        _ server: Certificate, _ cluster: ClusterRecord, _ authority: Certificate, _ key: PrivateKey,
        _ round: inout Round
    ) throws {
        let names = Founding.ServerNames(following: server, in: round.state)
        let certificate = try Founding.makeServerCertificate(
            server.publicKey, named: names, authority: authority, key, now: round.time)
        round.logger.warning(
            "renewing the server certificate; clients that pinned it must trust the new one",
            metadata: ["fingerprint": "\(certificate.fingerprint)"])
        round.propose(
            SetServerCertificate(
                chain: [certificate.der, authority.der], sealedKey: cluster.sealedServerKey, isOperators: false,
                fingerprint: certificate.fingerprint, former: server.der))
    }

    private func isDue(_ member: MemberRecord, _ cluster: ClusterRecord, _ round: Round) -> Bool {
        guard let certificate = try? Certificate(der: member.certificate) else { return false }
        // A revoked certificate is not renewed. Its member must join again.
        let target = RevocationTarget.certificate(fingerprint: certificate.fingerprint)
        guard round.state.broadRevocations[target.name] == nil else { return false }
        // A certificate that a previous CA issued is always due.
        if cluster.caSince != nil, let authority = try? Certificate(der: cluster.caCertificate),
            !certificate.isIssued(by: authority)
        {
            return true
        }
        return Self.isDue(certificate, term: Founding.memberCertificateDays * Self.secondsPerDay, at: round.time)
    }

    /// The server certificate is not renewed during the overlap of a CA rotation.
    private static func isDue(server: Certificate, _ cluster: ClusterRecord, at time: Int64) -> Bool {
        guard cluster.formerAuthority == nil else { return false }
        return isDue(server, term: Founding.serverCertificateYears * 365 * secondsPerDay, at: time)
    }

    /// - Parameter term: The nominal lifetime in seconds. A renewed certificate spans more than that, because it keeps
    ///   the start time of the first one.
    static func isDue(_ certificate: Certificate, term: Int64, at time: Int64) -> Bool {
        time >= certificate.notAfterAt - term / 3
    }

    /// Logs a daily error when a custom server certificate is about to expire, because the cluster cannot renew it.
    private mutating func logIfExpiring(custom server: Certificate, _ round: Round) {
        let expiresSoon = server.notAfterAt - round.time < ServerCertificateWarning.seconds(before: server)
        guard expiresSoon, round.time - expiryLoggedAt >= Self.secondsPerDay else { return }
        expiryLoggedAt = round.time
        round.logger.error(
            "the custom server certificate expires soon; replace it with credence cluster update-certificate",
            metadata: ["expires_at": "\(server.notAfterAt)"])
    }
}
