import Bodies
import Cluster
import JOSE
import Raft
import TrustStore

/// A member as Incus shows it (docs/guides/compatible-apis.md), from its record and what is known of it now.
struct MemberDescription {
    let record: MemberRecord
    let own: MemberStatus?
    /// For so long a member vouches by what it knew.
    let stalenessMax: Int64

    var body: Body<MemberFields> {
        Body<MemberFields> {
            $0.serverName = record.name
            $0.url = record.addresses.first.map { "https://\($0)" } ?? ""
            $0.database = isVoter
            $0.status = isOnline ? "Online" : "Offline"
            $0.message = message
            $0.architecture = Build.architecture
            $0.verifier = record.isVerifier
            $0.roles = roles
            $0.failureDomain = record.failureDomain
            $0.description = record.summary
            // Never null: the client of LXD panics on that.
            $0.config = [:]
            $0.groups = ["default"]
            $0.role = record.role.rawValue
        }
    }

    var isVoter: Bool { own?.role == .voter }
    private var isOnline: Bool { own?.state == .online }

    private var roles: [String] {
        guard isVoter else { return [] }
        return own?.isLeader == true ? ["database-leader", "database"] : ["database"]
    }

    private var diskFault: String? {
        switch own?.trouble {
        case .storage: "cannot write to its disk"
        case .stalledDisk: "its disk has stalled"
        default: nil
        }
    }

    private var message: String {
        if record.isLeaving { return "Leaving the cluster" }
        if isOnline, let age = own?.ageMilliseconds, age > UInt64(clamping: stalenessMax) {
            return "Rejecting tokens and writes: \(diskFault ?? "no contact with a quorum for \(age / 1000)s")"
        }
        if let diskFault { return record.isVerifier ? "Verifies tokens from memory: \(diskFault)" : "Rejecting writes: \(diskFault)" }
        if record.isVerifier, own?.trouble == .slowDisk { return "Verifies tokens from memory: its disk is slow or has stalled" }
        if let voter = own?.reachedThrough { return "Reachable only through \(voter)" }
        if isOnline { return record.isVerifier ? "Verifies tokens only" : "Fully operational" }
        guard let silence = own?.lastContactMilliseconds else { return "No heartbeat yet" }
        return "No heartbeat for \(silence / 1000)s"
    }
}
