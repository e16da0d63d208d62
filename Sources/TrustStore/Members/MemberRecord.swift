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
    /// The newest command format this member's binary understands; see `TrustState.featureLevel`.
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
    /// Oldest first.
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

/// A member certificate that was renewed before it expired. Anyone with its key could still present it to a client that
/// identifies members only by their CA. The cluster's CRL must therefore list it too when the member is removed.
package struct FormerCertificateRecord: Sendable, Equatable, Record {
    /// The content octets of the serial number's ASN.1 INTEGER.
    package var serial: [UInt8] = []
    /// Unix seconds.
    package var expiresAt: Int64 = 0

    /// The 20 octets of RFC 5280 §4.1.2.2, plus one for the sign.
    private static let serialBytesMax = 21

    init() {}

    package init(serial: [UInt8], expiresAt: Int64) {
        self.serial = serial
        self.expiresAt = expiresAt
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("serial", &serial)
        visit("expires_at", &expiresAt, .time)
    }

    func checkWhole() throws(CommandRefusal) {
        guard (1...Self.serialBytesMax).contains(serial.count) else {
            throw .invalid("former", "must have a serial number of 1 to \(Self.serialBytesMax) bytes")
        }
    }
}

/// A removed member. The record is kept until its certificate expires. If the member reconnects, it is informed of its
/// removal. The cluster's CRL lists its certificate.
package struct RemovedMemberRecord: Sendable, Equatable {
    package var id = MemberID(high: 0, low: 0)
    package var name = ""
    /// SPKI.
    package var publicKey: [UInt8] = []
    /// DER.
    package var certificate: [UInt8] = []
    package var removedAt: Int64 = 0
    /// The time after which the record may be deleted.
    package var keepUntil: Int64 = 0
    /// The index of the log entry that removed the member.
    package var index = LogIndex.zero
    package var formerCertificates: [FormerCertificateRecord] = []
    /// True if the cluster was rebuilt without this member and without contacting it (`RebuildCluster`).
    package var isLeftBehind = false
    /// True until a member that was left behind is known to have stopped. It may be part of another quorum.
    package var mayBeRunning: Bool = false
    /// The operator has agreed to lose this member's log entries up to this index.
    package var discardThrough: LogIndex = .zero
    /// The record of an ephemeral verifier is kept exactly until that verifier must be stale (`ForgetVerifiers`).
    package var isEphemeral: Bool = false
    /// For an ephemeral verifier, the entry that added it. It has applied all earlier settings.
    package var joinedIndex: LogIndex = .zero

    init() {}

    init(_ member: MemberRecord, at now: Int64, keepUntil: Int64, index: LogIndex, isLeftBehind: Bool = false) {
        id = member.id
        name = member.name
        publicKey = member.publicKey
        certificate = member.certificate
        formerCertificates = member.formerCertificates
        removedAt = now
        self.keepUntil = keepUntil
        self.index = index
        self.isLeftBehind = isLeftBehind
        isEphemeral = member.isEphemeral
        if isEphemeral { joinedIndex = member.joinedIndex }
    }
}

extension RemovedMemberRecord: TableRow {
    static let collection = StateCollection("removed_members")
    static var table: WritableKeyPath<TrustState, TreeDictionary<MemberID, RemovedMemberRecord>>? { \.removedMembers }
    var key: MemberID { id }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("id", &id)
        visit("name", &name)
        visit("public_key", &publicKey)
        visit("certificate", &certificate)
        visit("removed_at", &removedAt)
        visit("keep_until", &keepUntil)
        visit("index", &index)
        visit("former_certificates", &formerCertificates, absent: [], max: StateLimits.formerCertificatesMax)
        visit("is_left_behind", &isLeftBehind, absent: false)
        visit("may_be_running", &mayBeRunning, absent: false)
        visit("discard_through", &discardThrough, absent: .zero)
        visit("joined_index", &joinedIndex, absent: .zero)
        visit("is_ephemeral", &isEphemeral, absent: false)
    }
}

extension Step {
    /// Deletes the records of removed members whose certificates have expired. With `leavingRoom`, it also deletes the
    /// oldest records if the table is full, so that removing a member is always possible.
    mutating func forgetRemovedMembers(leavingRoom: Bool) {
        let now = now
        // Also sort by ID, because one entry may remove many members and the order of a hash map differs between
        // processes.
        let sorted = state.removedMembers.values.filter { !$0.isEphemeral }.sorted {
            ($0.index, $0.id) < ($1.index, $1.id)
        }
        let kept = sorted.filter { $0.keepUntil >= now }
        let pushedOut = leavingRoom ? kept.prefix(max(0, kept.count + 1 - StateLimits.removedMembersMax)) : []
        for record in sorted.filter({ $0.keepUntil < now }) + pushedOut { remove(RemovedMemberRecord.self, record.id) }
    }
}
