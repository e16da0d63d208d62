import Bodies
import Crypto
import EventLoop
import HTTP
import Intake
import TLS

extension Remote {
    /// What a connection needs to choose among several members by their health.
    struct Cluster: Sendable {
        /// Both are nil for the members in `CREDENCE_API_INFO`.
        let entry: RemoteStore.Entry?
        let known: KnownCluster?
        /// The members that are not among the saved addresses.
        let learned: [MemberEndpoint]
        let hasCertificate: Bool
        let session: MemberSession
    }

    /// Connects to the first saved address of a remote.
    init(_ entry: RemoteStore.Entry, named name: String, as identity: TLSIdentity?, token: String?)
        throws(CommandFailure)
    {
        let members: [MemberEndpoint] = try entry.addresses.map { (address) throws(CommandFailure) in
            try entry.member(at: address, as: identity)
        }
        guard let first: MemberEndpoint = members.first else {
            throw .refused("the remote \(entry.name) has no address; add it again with `credence remote add`")
        }
        self.init(name: name, endpoint: first.preferred, token: token)
        self.members = members
    }

    /// Connects to whichever member of a remote is healthy.
    init(following entry: RemoteStore.Entry, as identity: TLSIdentity?, token: String?) throws(CommandFailure) {
        try self.init(entry, named: entry.name, as: identity, token: token)
        let store = RemoteStore()
        let saved = SavedRemote(entry, in: store)
        // The user did not choose a learned host name, so a certificate for that name is not enough.
        var pinned: RemoteStore.Entry = entry
        pinned.trustedCertificates = []
        pinned.usesSystemAuthorities = false
        let key: [String] = [store.directory, entry.name, entry.fingerprint, identity?.chain.first?.fingerprint ?? ""]
        clusterID = saved.known?.id
        cluster = Cluster(
            entry: entry, known: saved.known ?? KnownCluster(),
            learned: saved.learnedAddresses.compactMap { try? pinned.member(at: $0, as: identity) },
            hasCertificate: identity != nil, session: .shared(key.joined(separator: "\n")))
    }

    /// Lets the connection use further members, which the user has named.
    mutating func add(_ others: [MemberEndpoint], hasCertificate: Bool) {
        members += others
        let session: MemberSession = .shared(members.map(\.address).joined(separator: ","))
        cluster = Cluster(entry: nil, known: nil, learned: [], hasCertificate: hasCertificate, session: session)
    }

    /// For a command that concerns the member itself. It uses only the first address, however unhealthy that member is.
    package func firstMember() -> Remote {
        var remote: Remote = self
        remote.cluster = nil
        guard members.count > 1 else { return remote }
        remote.name = members[0].address
        Terminal.error("NOTE: this command concerns only the member at \(Table.printable(remote.name))")
        return remote
    }

    /// The address that got the last request.
    var address: String { cluster?.session.address ?? name }
}

extension RemoteStore.Entry {
    fileprivate func member(at address: String, as identity: TLSIdentity?) throws(CommandFailure) -> MemberEndpoint {
        let verification: PeerVerification = verification(of: address, at: WallClock.nowSeconds())
        let plain: HTTPEndpoint = try RemoteEndpoint.of(address, identity, verification)
        guard authority != nil else { return MemberEndpoint(address: address, preferred: plain) }
        let preferred = try RemoteEndpoint.of(
            address, identity, verification, offering: MemberContact.clusterCAProtocols)
        return MemberEndpoint(address: address, preferred: preferred, withServerCertificate: plain)
    }
}
