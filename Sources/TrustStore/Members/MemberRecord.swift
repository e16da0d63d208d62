import HashTreeCollections
package import Raft

/// One member of the cluster, as every other member knows it.
package struct MemberRecord: Sendable, Equatable {
    package var id = MemberID(high: 0, low: 0)
    package var name = ""
    /// `host:port`, the first one preferred. A verifier has none.
    package var addresses: [String] = []
    /// SPKI. Members authenticate each other only by this key, so an expired certificate never stops replication.
    package var publicKey: [UInt8] = []
    /// DER, signed by the cluster CA.
    package var certificate: [UInt8] = []
    package var joinedAt: Int64 = 0
    /// The highest feature level that the member's binary supported when the member joined.
    package var featureLevel: Int64 = 0
    /// The index of the log entry that added the member. A repeated join returns it.
    package var joinedIndex = LogIndex.zero
    /// The join token that the member used. Nil for the first member. It distinguishes a used token from an unknown
    /// one.
    package var joinTokenID: String?
    /// The trace of that token.
    package var trace = IssuanceTrace()
    package var role = RoleWish.automatic
    /// A verifier is a replica that receives no cluster secrets and cannot make changes. This flag never changes.
    package var isVerifier = false
    /// True for a verifier that is forgotten when it stops. It always rejects tokens when it is stale.
    package var isEphemeral: Bool = false
    /// True if an operator has requested the member's removal and the leader has not yet completed it.
    package var isLeaving = false
    /// A description for users.
    package var summary = ""
    /// The Incus failure domain. It is stored but has no effect.
    package var failureDomain = failureDomainDefault
    /// The cluster's data key, encrypted to the member's own key. Nil if it has not been rotated since the member
    /// joined.
    package var sealedDataKey: [UInt8]?
    /// The member's certificates that were renewed before they expired, oldest first.
    package var formerCertificates: [FormerCertificateRecord] = []
    /// The index of the log entry that last changed the record. Renewing the certificate or the data key does not
    /// update it.
    package var version = LogIndex.zero

    package static let failureDomainDefault = "default"

    init() {}

    init(_ new: NewMember, joinedAt: Int64, joinedIndex: LogIndex, joinTokenID: String? = nil) {
        id = new.id
        name = new.name
        addresses = new.addresses
        publicKey = new.publicKey
        certificate = new.certificate
        featureLevel = new.featureLevel
        self.joinedAt = joinedAt
        self.joinedIndex = joinedIndex
        self.joinTokenID = joinTokenID
        version = joinedIndex
    }
}

/// The role that an operator requests for a member. The actual role comes from the Raft configuration. The leader
/// reconciles the two, one change at a time.
package enum RoleWish: String, Sendable, Hashable, CaseIterable, FieldValue {
    /// A voter when one is needed, otherwise a replica.
    case automatic
    /// Preferred as a voter over any member that is `automatic`.
    case voter
    /// Never a voter.
    case replica
}

extension MemberRecord: TableRow {
    static let collection = StateCollection("members")
    static var table: WritableKeyPath<TrustState, TreeDictionary<MemberID, MemberRecord>>? { \.members }
    var key: MemberID { id }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("id", &id)
        visit("name", &name)
        visit("addresses", &addresses)
        visit("public_key", &publicKey)
        visit("certificate", &certificate)
        visit("joined_at", &joinedAt)
        visit("feature_level", &featureLevel)
        visit("joined_index", &joinedIndex)
        visit("join_token_id", &joinTokenID)
        visit("trace", &trace, absent: IssuanceTrace())
        visit("role", &role, absent: .automatic)
        visit("is_verifier", &isVerifier, absent: false)
        visit("is_ephemeral", &isEphemeral, absent: false)
        visit("is_leaving", &isLeaving, absent: false)
        visit("summary", &summary, absent: "")
        visit("failure_domain", &failureDomain, absent: Self.failureDomainDefault)
        visit("sealed_data_key", &sealedDataKey)
        visit("former_certificates", &formerCertificates, absent: [], max: StateLimits.formerCertificatesMax)
        let joinedIndex = joinedIndex
        visit("version", &version, absent: joinedIndex)
    }
}

extension MemberRecord {
    /// Rejects a change that would give a verifier a vote or an address.
    func checkIsNoVerifier() throws(CommandRefusal) {
        guard isVerifier else { return }
        throw CommandRefusal(
            .memberRole,
            "\(name) is a verifier, which has neither a vote nor an address; remove it, and add it without --verifier")
    }
}
