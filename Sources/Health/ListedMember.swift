import JOSE

/// One entry in the `members` list of a response to `GET /1.0/cluster/status`.
struct ListedMember {
    /// The number of characters of a member's ID that end a generated name.
    private static let generatedSuffixLength: Int = 8

    let json: JSON

    static func all(in status: JSON) -> [ListedMember] {
        (status["members"]?.arrayValue ?? []).map(ListedMember.init)
    }

    var name: String? { json["name"]?.stringValue }

    /// The name for a finding.
    var label: String { name ?? "?" }

    /// The address that other members and clients try first. A verifier has none.
    var address: String? { json["addresses"]?.arrayValue?.first?.stringValue }

    /// The names of the members to which it has a direct link. Nil if it has not reported them.
    var hears: [String]? { json["hears"]?.arrayValue?.compactMap(\.stringValue) }

    var isVoter: Bool { json["role"] == "voter" }

    var isOnline: Bool { json["state"] == "online" }

    /// Whether the member reports a problem that keeps it from counting toward a quorum. A member that is out of
    /// service still replicates and votes, so it counts.
    var cannotCommit: Bool { json["trouble"] == "storage" || json["trouble"] == "recovering" || hasStalledDisk }

    /// The voter in between, if the responding member has no direct link to this member.
    var reachedThrough: String? { json["reached_through"]?.stringValue }

    /// Whether the responding member has a direct link to this member.
    var isLinked: Bool { isOnline && reachedThrough == nil }

    var hasSlowDisk: Bool { json["trouble"] == "slow_disk" }

    var isUnsupported: Bool { json["unsupported"] == true }
    var hasStalledDisk: Bool { json["disk_stalled"] == true }

    /// Replicas that share a join token are named after their IDs, and are expected to come and go.
    var isReplaceable: Bool {
        guard !isVoter, let name, let id = json["id"]?.stringValue else { return false }
        return name.hasSuffix("-" + id.prefix(Self.generatedSuffixLength))
    }
}
