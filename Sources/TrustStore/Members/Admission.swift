package import Raft

/// The kind of member that a join token admits. The token determines this, never the joining machine.
package struct Admission: Sendable, Equatable {
    /// Verifiers receive no cluster secrets and cannot make changes.
    package var isForVerifiers: Bool
    /// The remaining uses of a multi-use token. Nil for a token that is for one named member.
    package var replicas: Int64?
    /// The token never expires and is not used up. `replicas` then limits how many of its verifiers run at once.
    package var isEphemeral: Bool

    package static let replicasRange = 1...Int64(StateLimits.membersMax)
    package static let ephemeralReplicasDefault: Int64 = 100
    /// The number of characters of a member's ID that are appended to the name of a shared token.
    private static let suffixLength = 8

    package init(isForVerifiers: Bool = false, replicas: Int64? = nil, isEphemeral: Bool = false) {
        self.isForVerifiers = isForVerifiers
        self.replicas = replicas ?? (isEphemeral ? Self.ephemeralReplicasDefault : nil)
        self.isEphemeral = isEphemeral
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        // The field is present only when true, so that members of all versions encode and report other tokens
        // identically.
        var isVerifier: Bool? = isForVerifiers ? true : nil
        visit("verifier", &isVerifier, shown: true)
        isForVerifiers = isVerifier == true
        visit("replicas", &replicas, .range(Self.replicasRange), shown: true)
        var ephemeral: Bool? = isEphemeral ? true : nil
        visit("ephemeral", &ephemeral, shown: true)
        isEphemeral = ephemeral == true
    }

    /// The name of a member that joins with a token named `tokenName`. Machines that share a token get a prefix of
    /// their ID appended to that name.
    package func name(of member: MemberID, after tokenName: String) -> String {
        guard replicas != nil else { return tokenName }
        return "\(tokenName)-\(member.description.prefix(Self.suffixLength))"
    }

    func check(_ tokenName: String) throws(CommandRefusal) {
        let isSharedByVerifiers = isForVerifiers && replicas != nil
        if isEphemeral, !isSharedByVerifiers {
            throw .invalid("ephemeral", "is only for verifiers")
        }
        // The name must leave room for a hyphen and the suffix.
        let lengthMax = MemberName.lengthMax - 1 - Self.suffixLength
        guard replicas == nil || tokenName.utf8.count <= lengthMax else {
            throw .invalid("server_name", "must have at most \(lengthMax) characters where replicas are named after it")
        }
    }

    /// Members that join with a verifier or multi-use token may be short-lived, so they join as replicas. A verifier
    /// has no addresses, because no member connects to it and clients must not treat it as an endpoint of the cluster.
    func restrict(_ member: inout MemberRecord) {
        if isForVerifiers || replicas != nil { member.role = .replica }
        if isForVerifiers {
            member.isVerifier = true
            member.addresses = []
        }
        member.isEphemeral = isEphemeral
    }
}
