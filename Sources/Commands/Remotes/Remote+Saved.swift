import Bodies
import Crypto
import EventLoop
import HTTP
import Intake
import TLS

extension Remote {
    /// A saved remote that chooses among its members by their health.
    struct Cluster: Sendable {
        let entry: RemoteStore.Entry
        let known: KnownCluster?
        /// The members that are not among the saved addresses.
        let learned: [MemberEndpoint]
        let hasCertificate: Bool
    }

    /// Connects to the saved addresses of a remote, in their order.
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
            entry: entry, known: saved.known,
            learned: saved.learnedAddresses.compactMap { try? pinned.member(at: $0, as: identity) },
            hasCertificate: identity != nil)
        session = .shared(key.joined(separator: "\n"))
    }

    /// For a command that concerns the member itself. It uses the first saved address that accepts a connection,
    /// however unhealthy that member is.
    package var withoutFailover: Remote {
        var remote: Remote = self
        remote.cluster = nil
        return remote
    }

    /// The address that got the last request.
    var address: String { session.address ?? name }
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
