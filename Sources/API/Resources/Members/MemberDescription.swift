import Cluster
import JOSE
import Raft
import TrustStore

/// A member as Incus shows it (docs/guides/compatible-apis.md), from its record and what is known of it now.
struct MemberDescription {
    let record: MemberRecord
    let status: ClusterStatus
    /// For so long a member vouches by what it knew.
    let stalenessMax: Int64

    static let schema: Schema = .component(
        "Member", "A member of the cluster.",
        [
            .required("server_name", .string), .required("url", .string),
            .required("database", .boolean, "Whether the member is a voter."),
            .required("status", .values(["Online", "Offline"])),
            .required("message", .string), .required("architecture", .string), .required("verifier", .boolean), .required("roles", .strings),
            .required("failure_domain", .string), .required("description", .string),
            .required("config", .map(.string)),
            .required("groups", .strings),
            .required("role", .values(RoleWish.allCases.map(\.rawValue)), "The requested role."),
        ])

    var json: JSON {
        var object: JSONObject = [
            "server_name": .string(record.name), "url": .string(record.addresses.first.map { "https://\($0)" } ?? ""),
            "database": .bool(isVoter), "status": .string(isOnline ? "Online" : "Offline"),
            "message": .string(message), "architecture": .string(Build.architecture), "verifier": .bool(record.isVerifier),
        ]
        for member in changeableMembers { object[member.0] = member.1 }
        return .object(object)
    }

    /// `config` is never null: the client of LXD panics on that.
    private var changeableMembers: [(String, JSON)] {
        [
            ("roles", .strings(roles)), ("failure_domain", .string(record.failureDomain)), ("description", .string(record.summary)),
            ("config", .object([:])), ("groups", ["default"]), ("role", .string(record.role.rawValue)),
        ]
    }

    private var own: MemberStatus? { status.members.first { $0.id == record.id } }
    var isVoter: Bool { own?.role == .voter }
    private var isOnline: Bool { own?.state == .online }

    private var roles: [String] {
        guard isVoter else { return [] }
        return own?.isLeader == true ? ["database-leader", "database"] : ["database"]
    }

    private var message: String {
        if record.isLeaving { return "Leaving the cluster" }
        if isOnline, let age = own?.ageMilliseconds, age > UInt64(clamping: stalenessMax) {
            return "Rejecting tokens and writes: no contact with a quorum for \(age / 1000)s"
        }
        if isOnline { return record.isVerifier ? "Verifies tokens only" : "Fully operational" }
        guard let silence = own?.lastContactMilliseconds else { return "No heartbeat yet" }
        return "No heartbeat for \(silence / 1000)s"
    }
}
