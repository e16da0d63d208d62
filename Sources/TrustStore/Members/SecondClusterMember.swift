import HashTreeCollections
package import Raft

/// A member that accepts this cluster's tokens, but belongs to a second cluster. A restore or a recovery has separated
/// the two, so revocations do not reach it.
package struct SecondClusterMember: Sendable, Equatable, Record {
    /// One member is enough to report the second cluster, so further ones are not recorded.
    package static let countMax: Int = 16

    package private(set) var id: MemberID = MemberID(high: 0, low: 0)
    package private(set) var name: String = ""
    package private(set) var addresses: [String] = []

    init() {}

    package init(id: MemberID, name: String, addresses: [String]) {
        self.id = id
        self.name = name
        self.addresses = addresses
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("id", &id)
        visit("name", &name, .memberName, shown: true)
        visit("addresses", &addresses, .addresses, shown: true)
    }
}

extension TrustState {
    package var secondClusterMembers: [SecondClusterMember] { cluster?.secondClusterMembers ?? [] }

    /// False for a current member and for one that this cluster has removed in the ordinary way.
    package func isSeparated(from member: MemberID) -> Bool {
        members[member] == nil && removedMembers[member]?.isLeftBehind != false
    }

    /// Whether `SettlePreviousMembers` would record this member.
    package func lacksRecord(of found: SecondClusterMember) -> Bool {
        let isRecorded: Bool = secondClusterMembers.contains { $0.id == found.id }
        let hasRoom: Bool = secondClusterMembers.count < SecondClusterMember.countMax
        return isSeparated(from: found.id) && !isRecorded && hasRoom
    }
}

extension Step {
    mutating func record(_ found: SecondClusterMember) {
        guard state.lacksRecord(of: found), var cluster = state.cluster else { return }
        cluster.secondClusterMembers.append(found)
        put(cluster)
    }

    mutating func forgetSecondClusterMembers(_ ids: [MemberID]) {
        guard var cluster = state.cluster else { return }
        cluster.secondClusterMembers.removeAll { ids.contains($0.id) }
        if cluster.secondClusterMembers != state.secondClusterMembers { put(cluster) }
    }
}
