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
        var findings: [Finding?] = RecoveryFindings.all(of: member)
        if mayCreateFromPeers, !isProtected {
            findings.append(peerList(member.listedPeers, voters: voters.map { ($0.name, $0.addresses) }))
        }
        findings.append(member.unannouncedAddresses.map(newAddress))
        findings.append(member.copyAddress.map(runningCopy))
        findings.append(member.peersInOtherClusters.unlessEmpty.map(otherClusters))
        // A server certificate that an operator supplied is not checked here.
        if let cluster, !cluster.isServerCertificateOperators, let der = cluster.serverCertificate.first,
            let certificate = try? Certificate(der: der)
        {
            findings.append(serviceNames(member.serviceAddresses, in: certificate))
        }
        return findings.compactMap { $0 }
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

    private static func otherClusters(at addresses: [String]) -> Finding {
        Finding(
            check: StateCheck.peerList, outcome: .failure,
            detail:
                "another cluster responds at the peers \(addresses.joined(separator: ", ")), and shares no credentials with this one",
            advice: "if these machines should be one cluster, keep one, and wipe the others and join them with tokens; "
                + "otherwise, remove these addresses from the option peer",
            alarm: "another-cluster-responds-at-a-peer")
    }

    private static func runningCopy(at address: String) -> Finding {
        Finding(
            check: StateCheck.copy, outcome: .warning,
            detail:
                "a copy of this member was running at \(address) when it started, and the two do not share revocations",
            advice:
                "if this machine is a clone, stop the member, delete its data directory, and join with a new token; "
                + "if the copy is gone, restart this member",
            alarm: "a-member-left-the-log")
    }

    private static func newAddress(_ addresses: [String]) -> Finding {
        Finding(
            check: StateCheck.newAddress, outcome: .warning,
            detail:
                "this member advertises \(addresses.joined(separator: ", ")), but the cluster has not stored that yet",
            advice: "wait until this member reaches a leader", alarm: "members-do-not-reach-each-other")
    }

    static func serviceNames(_ addresses: [String], in certificate: Certificate) -> Finding? {
        let missing: [String] = addresses.compactMap { IssuerHost.of("https://" + $0) }
            .filter { !certificate.names(host: $0) }
        guard !missing.isEmpty else { return nil }
        return Finding(
            check: StateCheck.serviceNames, outcome: .warning,
            detail: "the server certificate does not include \(missing.joined(separator: ", "))",
            advice:
                "run `credence cluster update-certificate --reset`; clients that pinned the old certificate must trust the new one",
            alarm: "the-certificate-that-clients-see")
    }
}
