import Raft

/// Whom a join token admits. The token says it, and never the machine that comes with it.
package struct Admission: Sendable, Equatable {
    /// They get no secret of the cluster, and can change nothing.
    package var isForVerifiers: Bool
    /// How many more machines may use a token that is for several; nil for one that names its member.
    package var replicas: Int64?

    package static let replicasRange = 1...Int64(StateLimits.membersMax)
    private static let suffixLength = 8

    package init(isForVerifiers: Bool = false, replicas: Int64? = nil) {
        self.isForVerifiers = isForVerifiers
        self.replicas = replicas
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        // Shown only where it is so: members of all versions tell the same of a token that all understand.
        var isVerifier: Bool? = isForVerifiers ? true : nil
        visit("verifier", &isVerifier, shown: true, since: 2)
        isForVerifiers = isVerifier == true
        visit("replicas", &replicas, .range(Self.replicasRange), shown: true, since: 2)
    }

    /// Machines that share a token are told apart by the beginning of their ids.
    func name(of member: MemberID, after tokenName: String) -> String {
        replicas == nil ? tokenName : "\(tokenName)-\(member.description.prefix(Self.suffixLength))"
    }

    func check(_ tokenName: String) throws(CommandRefusal) {
        let lengthMax = MemberName.lengthMax - 1 - Self.suffixLength
        guard replicas == nil || tokenName.utf8.count <= lengthMax else {
            throw .invalid("server_name", "must have at most \(lengthMax) characters where replicas are named after it")
        }
    }

    /// Machines that come and go never vote. Nobody dials a verifier, and no client may take its address for the cluster's.
    func restrict(_ member: inout MemberRecord) {
        if isForVerifiers || replicas != nil { member.role = .replica }
        if isForVerifiers { (member.isVerifier, member.addresses) = (true, []) }
    }
}
