import Crypto
import EventLoop
import HashTreeCollections
import Logging
import Raft
import Synchronization
import TLS
import Tokens
import TrustStore

/// Turns the core's state into what requests use: the decrypted keys, the view and the TLS identity. No other code
/// replaces the view or changes its freshness.
struct StateApplier {
    private let shared: SharedMemberState
    private var keys: KeyRing

    /// - Parameter keys: The keys of the view that `shared` already has.
    init(_ shared: SharedMemberState, keys: KeyRing) {
        self.shared = shared
        self.keys = keys
    }

    private var identity: MemberIdentity { shared.identity }
    private var logger: Logger { shared.logger }

    func start() {
        _ = adoptOwnCertificate(in: shared.view.state)
        publishServerIdentity()
    }

    // MARK: - Views

    /// Makes a new state visible. When this returns, every request loop sees it.
    mutating func publish(_ update: StateUpdate) {
        let previous = shared.view
        let distrusted: Set<String>
        let hasNewCluster: Bool
        let hasNewMembers: Bool
        switch update.source {
        case .entries(let changes, let collections):
            hasNewCluster = collections.contains(.cluster)
            hasNewMembers = collections.contains(.members)
            if hasNewCluster { followDataKey(update) }
            updateKeys(to: update.state, changes: changes, collections: collections)
            distrusted = Set(changes.lazy.compactMap(\.distrustedCertificate))
        case .snapshot:
            // A snapshot may have changed anything.
            hasNewCluster = true
            hasNewMembers = true
            followDataKey(update)
            keys = identity.ring(of: update.state)
            distrusted = update.state.certificatesDistrusted(since: previous.state)
        }
        shared.views.replace(
            MemberView(
                tokens: TokenView(state: update.state, keys: keys), index: update.applied.index,
                proven: FreshnessPoint(copying: previous.proven), member: identity.id))
        if !distrusted.isEmpty { shared.listeners.distrusted.call(distrusted) }
        var hasNewCertificate = false
        if hasNewMembers { hasNewCertificate = adoptOwnCertificate(in: update.state) }
        if hasNewCluster || hasNewCertificate { publishServerIdentity() }
    }

    /// Records that the current view was up to date at this instant. It also adds the age that the view had reached to
    /// the staleness histogram.
    func confirmFreshness(at instant: MonotonicInstant) {
        let point = shared.view.proven
        if let previous = point.instant { shared.staleness.addAlone(.now() - previous) }
        point.advance(to: instant)
    }

    func withdrawFreshness() { shared.view.proven.clear() }

    func doubtAge() { shared.view.proven.doubtAge() }

    // MARK: - Keys

    /// A key that cannot be decrypted is left out of the ring, so its tokens are rejected.
    private mutating func updateKeys(to state: TrustState, changes: [StateChange], collections: Set<StateCollection>) {
        if !collections.isDisjoint(with: [.signingKeys, .importedKeys]) {
            keys = identity.custody.ring(keys, updatedTo: state)
        }
        if collections.contains(.certificates) {
            keys.follow(certificates: Set(changes.lazy.filter { $0.collection == .certificates }.map(\.key)), in: state)
        }
        if collections.contains(.authorities) { keys.follow(authoritiesIn: state) }
        if collections.contains(.issuers) { keys.follow(issuersIn: state) }
    }

    /// This must precede the decryption of anything in the new state.
    private func followDataKey(_ update: StateUpdate) {
        if (try? identity.followDataKey(of: update.state)) == true {
            logger.notice("switched to the cluster's new encryption key")
        }
        if !update.isCatchingUp { logIfSecretsAreUnreadable(in: update.state, at: update.applied.index) }
    }

    /// A joining member has the current encryption key, so it cannot decrypt older states. Once it has caught up, a
    /// failure to decrypt is an error.
    func logIfSecretsAreUnreadable() { logIfSecretsAreUnreadable(in: shared.view.state, at: shared.view.index) }

    private func logIfSecretsAreUnreadable(in state: TrustState, at index: LogIndex) {
        guard !identity.isVerifier, let cluster = state.cluster, serverKey(of: cluster) == nil else { return }
        logger.error(
            "cannot decrypt the cluster's encryption key; this member rejects tokens signed with shared secrets until it can",
            metadata: ["applied": "\(index)"])
    }

    private func serverKey(of cluster: ClusterRecord) -> SecretBytes? {
        try? identity.custody.open(cluster.sealedServerKey, for: .serverKey)
    }

    // MARK: - TLS

    /// This machine's OpenSSL may reject a chain that another member has accepted. That must not prevent a start.
    func identityAtStart() throws -> TLSServerIdentity {
        if let preferred = try? serverIdentity() { return preferred }
        return try memberIdentity(in: shared.view.state.cluster)
    }

    /// The member certificate, which peers accept and most clients do not.
    private func memberIdentity(in cluster: ClusterRecord?) throws -> TLSServerIdentity {
        // The context without the cluster CA is the last resort. It cannot offer `ClusterIdentityProof`.
        let contextWithAuthority: TLSContext? = try? serverContext(identity.tls, cluster)
        let context: TLSContext = try contextWithAuthority ?? serverContext(identity.tls, nil)
        return TLSServerIdentity(context: context, chain: [], own: identity.certificate.fingerprint)
    }

    /// Returns what the listeners must present for the current view.
    private func serverIdentity() throws -> TLSServerIdentity {
        let cluster = shared.view.state.cluster
        let own = identity.certificate.fingerprint
        guard let cluster, let secret = serverKey(of: cluster) else {
            // A joining member may not have the server certificate or its key yet.
            return try memberIdentity(in: cluster)
        }
        let chain = try cluster.serverCertificate.map { try Certificate(der: $0) }
        let server = TLSIdentity(chain: chain, key: try PrivateKey(pkcs8: secret))
        return TLSServerIdentity(context: try serverContext(server, cluster), chain: chain.map(\.fingerprint), own: own)
    }

    private func serverContext(_ server: TLSIdentity, _ cluster: ClusterRecord?) throws -> TLSContext {
        try TLSContext.server(
            identity: server, peerIdentity: (PeerProtocol.acceptedNames, identity.tls), alpn: ["http/1.1"],
            alternative: ClusterIdentityProof.alternative(for: identity.tls, in: cluster))
    }

    private func publishServerIdentity() {
        do {
            shared.listeners.serverIdentity.call(try serverIdentity())
            shared.serverCertificateProblem.withLock { $0 = nil }
        } catch {
            shared.serverCertificateProblem.withLock { $0 = "\(error)" }
            logger.error("cannot use the server certificate", metadata: ["reason": "\(error)"])
        }
    }

    /// Switches to the certificate in this member's record, and returns true if that is a new one.
    private func adoptOwnCertificate(in state: TrustState) -> Bool {
        guard let record = state.members[identity.id], record.publicKey == identity.key.publicKey.spki else {
            return false
        }
        let isNew = record.certificate != identity.certificate.der
        guard isNew, let certificate = try? Certificate(der: record.certificate) else { return false }
        identity.adopt(certificate)
        return true
    }
}
