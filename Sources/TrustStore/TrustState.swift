package import HashTreeCollections
package import Raft

/// What the cluster trusts at one index of its log: an immutable value that readers keep for as long
/// as they need it, while the next one is made beside it.
///
/// The same commands at the same indexes give equal states on every member, in every process: no
/// clock, no randomness and no hash order takes part.
package struct TrustState: Sendable, Equatable {
    /// Where every cluster begins.
    package static let firstFeatureLevel: Int64 = 1
    /// The floor: the lowest level at which a member serves, and that its peers must support. It is the level of the
    /// previous release.
    package static let featureLevelMin: Int64 = 8
    /// The highest level whose commands this binary can apply. Members tell each other.
    package static let featureLevel: Int64 = 9

    /// For so long a token must be over before its revocation may be forgotten.
    package static let endedSecondsMin: Int64 = ForgetRevocations.endedSecondsMin

    // No table begins as `[:]`: a literal has the code for insertion compiled for each kind of record (see `set`).
    package internal(set) var cluster: ClusterRecord?
    package internal(set) var members: TreeDictionary<MemberID, MemberRecord> = .init()
    package internal(set) var removedMembers: TreeDictionary<MemberID, RemovedMemberRecord> = .init()
    /// By `kid`.
    package internal(set) var signingKeys: TreeDictionary<String, SigningKeyRecord> = .init()
    /// By `jti`, or by `VerifiedToken.importedTokenID` where there is none.
    package internal(set) var revokedTokens = RevocationTable()
    /// By the name of the target.
    package internal(set) var broadRevocations: TreeDictionary<String, BroadRevocationRecord> = .init()
    /// By the digest of the principal.
    package internal(set) var descendantRevocations: TreeDictionary<String, DescendantRevocationRecord> = .init()
    /// By `jti`.
    package internal(set) var namedTokens = TokenTable()
    /// By `RevocationTarget.name(ofSubject:)`.
    package internal(set) var suspensions: TreeDictionary<String, SuspensionRecord> = .init()
    /// By fingerprint.
    package internal(set) var certificates: TreeDictionary<String, TrustedCertificateRecord> = .init()
    /// By id.
    package internal(set) var oauthClients: TreeDictionary<String, OAuthClientRecord> = .init()
    /// By id.
    package internal(set) var importedKeys: TreeDictionary<String, ImportedKeyRecord> = .init()
    /// By id.
    package internal(set) var roles: TreeDictionary<String, RoleRecord> = .init()
    /// By name.
    package internal(set) var issuers: TreeDictionary<String, IssuerRecord> = .init()
    /// By fingerprint.
    package internal(set) var authorities: TreeDictionary<String, AuthorityRecord> = .init()
    /// By id; at most one of an authority is in force, and one on its way.
    package internal(set) var revocationLists: TreeDictionary<String, RevocationListRecord> = .init()
    /// By the id of their list.
    package internal(set) var revokedSerials: TreeDictionary<String, RevokedSerials> = .init()
    /// By fingerprint.
    package internal(set) var issuedCertificates: TreeDictionary<String, IssuedCertificateRecord> = .init()
    package internal(set) var clusterList: ClusterListRecord?
    /// The newest stamp applied: a clock that never runs backwards, the same on every member.
    package internal(set) var appliedAtMilliseconds: Int64 = 0
    /// The newest command applied. Entries of other kinds do not show here.
    package internal(set) var lastCommandIndex = LogIndex.zero
    /// Commands up to this level may be in the log: every member had said that it knows them when it was raised.
    package internal(set) var featureLevel = TrustState.firstFeatureLevel
    /// Places in status lists given away so far; they are never given twice.
    package internal(set) var statusIndexesUsed: Int64 = 0
    var requests = RequestWindow()
    /// Records of which no verification needs to know (`TableRow`).
    var others = OtherTables()
    var indexes = TableIndexes()

    package init() {}

    /// Whether this state is too old to be served. Its member only replicates, votes and raises the level.
    package var isBelowFloor: Bool { featureLevel < Self.featureLevelMin }

    /// How many answers are remembered for requests that might come again.
    package var rememberedRequestsCount: Int { requests.count }

    /// By id.
    package var joinTokens: TreeDictionary<String, JoinTokenRecord> { self[JoinTokenRecord.self] }
    /// By id.
    package var addTokens: TreeDictionary<String, AddTokenRecord> { self[AddTokenRecord.self] }

    package var settings: ClusterSettings { cluster?.settings ?? ClusterSettings() }

    /// The answer that the command at `index` got, while it is remembered.
    package func outcome(of command: Command, at index: LogIndex) -> CommandOutcome? { requests.record(of: command, at: index)?.outcome }

    /// To be kept in views. Nothing can be applied to it.
    package var forReaders: TrustState {
        var state = self
        state.requests = requests.forReaders
        return state
    }

    /// A copy to which changes can be applied as a trial. It remembers no requests, so it must never be stored or published.
    package var forRehearsal: TrustState {
        var state = self
        state.requests = RequestWindow()
        return state
    }

    /// The members that have the data key, by id.
    package var keyHolders: [MemberRecord] { members.values.filter { !$0.isVerifier }.sorted { $0.id < $1.id } }

    /// For join tokens, add tokens and the certificate, which may lack room for all: replicas come and go, so they are last.
    package var joinAddresses: [String] {
        members.values.sorted { ($0.role == .replica ? 1 : 0, $0.name) < ($1.role == .replica ? 1 : 0, $1.name) }.flatMap(\.addresses)
    }

    package func hasOrHad(member id: MemberID) -> Bool { members.keys.contains(id) || removedMembers.keys.contains(id) }

    package func member(named name: String) -> MemberRecord? {
        members.values.first { $0.name == name }
    }

    package func member(publicKey: [UInt8]) -> MemberRecord? {
        members.values.first { $0.publicKey == publicKey }
    }

    package func removedMember(publicKey: [UInt8]) -> RemovedMemberRecord? {
        removedMembers.values.first { $0.publicKey == publicKey }
    }

    package func broadRevocation(id: String) -> BroadRevocationRecord? {
        guard let place = RevocationPlace(id) else { return nil }
        return records(BroadRevocationRecord.byPlace, at: IndexRank(place)).first
    }

    /// The one in force.
    package func revocationList(ofAuthority fingerprint: String) -> RevocationListRecord? {
        revocationLists.values.first { $0.isInForce && $0.authority == fingerprint }
    }

    package func joinToken(forMember name: String) -> JoinTokenRecord? {
        joinTokens.values.first { $0.memberName == name }
    }
}
