import Cluster
import Crypto
import Health
import Raft
import TrustStore

/// The doctor's checks that one cluster, and only one, serves the members' addresses, and that the server certificate
/// includes the service addresses.
enum DeploymentFindings {
    /// - Parameter mayCreateFromPeers: true if this member has a cluster secret and is allowed to create a cluster.
    static func all(of member: Member, _ status: ClusterStatus, mayCreateFromPeers: Bool) -> [Finding] {
        let cluster: ClusterRecord? = member.view.state.cluster
        let voters: [MemberStatus] = status.members.filter { $0.role == .voter }
        // The service address protects a first member, whose running process may have an outdated list.
        let ownAddresses: [String] = status.members.first { $0.id == member.id }?.addresses ?? []
        let isProtected: Bool =
            !member.serviceAddresses.isEmpty && ownAddresses.contains { member.listedPeers.contains($0) }
        var findings: [Finding?] = member.previousMembers.map { previous($0) } + [unconfirmed(in: member.view.state)]
        if mayCreateFromPeers, !isProtected {
            findings.append(peerList(member.listedPeers, voters: voters.map { ($0.name, $0.addresses) }))
        }
        // A server certificate that an operator supplied is not checked here.
        if let cluster, !cluster.isServerCertificateOperators, let der = cluster.serverCertificate.first,
            let certificate = try? Certificate(der: der)
        {
            findings.append(serviceNames(member.serviceAddresses, in: certificate))
        }
        return findings.compactMap { $0 }
    }

    /// Reports a member from before a restore or a recovery that is still running.
    static func previous(_ member: PreviousMember) -> Finding {
        guard !member.hasLostRevocations else {
            return Finding(
                check: StateCheck.previousMember, outcome: .warning,
                detail: "the verifier \(member.name) has revocations that this cluster lacks, and rejects all tokens",
                advice:
                    "find them with credence audit list on the verifier, repeat them here, and run credence cluster declare-gone --all --discard-revocations",
                alarm: "a-verifier-has-lost-revocations")
        }
        return Finding(
            check: StateCheck.previousMember, outcome: member.isSuperseded ? .warning : .failure,
            detail: "\(member.name) from before the restore or recovery is running, and "
                + (member.isSuperseded ? "has stopped verifying tokens" : "may accept tokens that are revoked here"),
            advice: "stop it, run credence member wipe on it, and join it again", alarm: "a-previous-member-is-running")
    }

    /// Warns about members from before a restore or a recovery that are not known to have stopped.
    static func unconfirmed(in state: TrustState) -> Finding? {
        let names: [String] = state.previousMembers.filter(\.mayBeRunning).map(\.name)
        guard !names.isEmpty else { return nil }
        return Finding(
            check: StateCheck.previousMember, outcome: .warning,
            detail:
                "no revocation is confirmed everywhere, because these previous members may be running: \(names.joined(separator: ", "))",
            advice: "make sure that they are stopped, and run credence cluster declare-gone --all",
            alarm: "a-previous-member-is-running")
    }

    /// Warns if the voters that the list lacks have a quorum. The listed members would create a second cluster beside them
    /// after losing their data. A list without any voter names a load balancer or replicas, and creates no cluster.
    static func peerList(_ peers: [String], voters: [(name: String, addresses: [String])]) -> Finding? {
        let listed = Set(peers.map { $0.lowercased() })
        let missing: [String] = voters.filter { listed.isDisjoint(with: $0.addresses.map { $0.lowercased() }) }
            .map { $0.name }
        let missingHaveQuorum = missing.count > voters.count / 2
        let listsAnyVoter = missing.count < voters.count
        guard missingHaveQuorum, listsAnyVoter else { return nil }
        return Finding(
            check: StateCheck.peerList, outcome: .warning,
            detail: "--peer lacks the voters \(missing.joined(separator: ", ")), so the listed members could create "
                + "a second cluster if they lose their data",
            advice: "list every voter in --peer on all members, or set --create-cluster false",
            alarm: "the-peer-list-is-incomplete")
    }

    static func serviceNames(_ addresses: [String], in certificate: Certificate) -> Finding? {
        let missing: [String] = addresses.compactMap { IssuerHost.of("https://" + $0) }
            .filter { !certificate.names(host: $0) }
        guard !missing.isEmpty else { return nil }
        return Finding(
            check: StateCheck.serviceNames, outcome: .warning,
            detail: "the server certificate does not include \(missing.joined(separator: ", "))",
            advice:
                "run credence cluster update-certificate --reset; clients that pinned the old certificate must trust the new one",
            alarm: "the-certificate-that-clients-see")
    }
}
