import Cluster
import Crypto
import EventLoop
import HTTP
import Intake
import Logging
import Notation
import TLS

/// Starts a member that has `--cluster-secret-file`. With an empty data directory, it waits until `BootstrapPlan` lets it
/// create or join a cluster.
///
/// The listener that reports "empty" closes before the member creates or joins anything. From then on, the other peers find
/// this one missing or in a cluster, and neither lets them create a second cluster.
struct ClusterFormation {
    private static let queryInterval: Duration = .milliseconds(500)
    private static let joinRetryDelay: Duration = .seconds(2)
    /// How often an unchanged reason for waiting is logged again.
    private static let reminderInterval: Duration = .seconds(30)

    let options: ServerOptions
    let secret: ClusterSecret
    let logger: Logger

    func startMember(onHalt: @escaping @Sendable (String) -> Void) async throws(ServerError) -> StartedMember {
        while true {
            var member = options.member
            // A member that waits indefinitely runs unattended, and would print the token to its log.
            member.issuesAdminToken = member.saveToken != nil || options.peerWaitMax != nil
            if member.joinToken == nil, let directory = try lockEmptyDirectory() {
                defer { directory.release() }
                member.joinToken = try await waitForPeers()?.text
            }
            do throws(StartError) {
                return try await Member.start(member, logger: logger, onHalt: onHalt)
            } catch {
                switch error {
                case .joinRefused, .joinUnreachable, .joinTokenExpired:
                    // A token from a peer can be requested again. A failure with the operator's own token is final.
                    guard options.member.joinToken == nil else { throw .start(error) }
                    logger.warning("the join failed; querying the listed peers again", metadata: ["reason": "\(error)"])
                    try await pause(Self.joinRetryDelay)
                default: throw .start(error)
                }
            }
        }
    }

    /// Nil if the data directory already holds a member. The files of an unfinished bootstrap or join are deleted.
    private func lockEmptyDirectory() throws(ServerError) -> EmptyDirectory? {
        do throws(StartError) {
            return try EmptyDirectory.lock(for: options.member)
        } catch {
            throw .start(error)
        }
    }

    /// - Returns: the token to join with, or nil if this member is to create the cluster.
    private func waitForPeers() async throws(ServerError) -> JoinToken? {
        let loop: EventLoop
        do throws(EventLoopError) { loop = try EventLoop(name: "bootstrap") } catch { throw .loops(error) }
        defer { loop.shutdown() }
        let own = BootstrapPlan.Candidate(
            instance: Hex.encode(SecureRandom.bytes(16)), addresses: options.member.advertise,
            peers: options.member.peers)
        let handler = WaitingHandler(own: own, secret: secret)
        let server = HTTPServer(loops: [loop], settings: options.listener.serverSettings, handler: { _ in handler })
        do throws(ServerError) {
            var addresses = try await ListenAddresses(options, on: loop)
            try await addresses.probe(on: loop, withTLS: true)
            _ = try await addresses.open(on: server, tls: try Self.temporaryContext())
            let token = try await query(
                as: own, with: BootstrapClient(secret: secret, loop: loop), reportingTo: handler)
            await server.stop(grace: .zero)
            return token
        } catch {
            await server.stop(grace: .zero)
            throw error
        }
    }

    /// Polls the listed peers until this member may create the cluster (nil) or has a token to join it.
    private func query(
        as own: BootstrapPlan.Candidate, with client: BootstrapClient, reportingTo handler: WaitingHandler
    ) async throws(ServerError) -> JoinToken? {
        var lastLogged: LoggedWait?
        var previous: [String: BootstrapPlan.PeerState] = [:]
        let deadline: MonotonicInstant? = options.peerWaitMax.map { .now() + $0 }
        while true {
            let states = await client.states(of: own.peers)
            defer { previous = states }
            let wait: BootstrapWait
            var step = BootstrapPlan(own: own, states: states, previous: previous).step
            // The cluster may have grown beyond the listed peers.
            if step == .create, let service = options.member.serviceAddresses.first,
                await client.findsCluster(at: service)
            {
                step = .join(through: [service])
            }
            switch step {
            case .create where options.member.mayCreateCluster: return nil
            case .create: wait = .creationForbidden
            // The cluster is created only if the next round gets the same responses.
            case .confirm: continue
            case .wait(let reason): wait = reason
            case .join(let members):
                do throws(BootstrapClient.Failure) {
                    return try await client.joinToken(for: options.member.name, from: members)
                } catch {
                    wait = .notAdmitted(reason: error.reason)
                }
            }
            if let deadline, .now() >= deadline { throw .start(.peersNotReady(wait)) }
            handler.report(wait)
            log(wait, missingPeers: Self.missingPeers(own.peers, in: states), after: &lastLogged)
            try await pause(Self.queryInterval)
        }
    }

    private struct LoggedWait {
        let wait: BootstrapWait
        let missingPeers: [String]
        let loggedAt: MonotonicInstant
    }

    /// The address of each missing peer, with the reason.
    private static func missingPeers(_ peers: [String], in states: [String: BootstrapPlan.PeerState]) -> [String] {
        peers.compactMap { address in
            guard case .missing(let reason) = states[address] else { return nil }
            return "\(address): \(reason)"
        }
    }

    /// Logs the reason for waiting if it has changed, or if a reminder is due.
    private func log(_ wait: BootstrapWait, missingPeers: [String], after last: inout LoggedWait?) {
        if let last, last.wait == wait, last.missingPeers == missingPeers,
            .now() - last.loggedAt < Self.reminderInterval
        {
            return
        }
        last = LoggedWait(wait: wait, missingPeers: missingPeers, loggedAt: .now())
        var metadata: Logger.Metadata = ["reason": "\(wait)"]
        if !missingPeers.isEmpty { metadata["missing"] = "\(missingPeers.joined(separator: "; "))" }
        logger.warning("waiting to create or join a cluster", metadata: metadata)
    }

    private func pause(_ duration: Duration) async throws(ServerError) {
        do {
            try await Task.sleep(for: duration)
        } catch {
            throw .start(.internalFailure("the wait for the listed peers was canceled"))
        }
    }

    /// A self-signed certificate that no client trusts. Peers authenticate this process by its proof.
    private static func temporaryContext() throws(ServerError) -> TLSContext {
        do {
            let key = try PrivateKey.generate(.p256)
            let now = WallClock.nowSeconds()
            let template = CertificateTemplate(
                commonName: "credence (not in a cluster yet)", notBeforeAt: now, notAfterAt: now + 365 * 86_400,
                usages: [.serverAuth])
            let certificate = try Certificate.issue(template, publicKey: key.publicKey, issuer: nil, key: key)
            return try TLSContext.server(
                identity: TLSIdentity(chain: [certificate], key: key), peerIdentity: nil, alpn: ["http/1.1"])
        } catch {
            throw .start(.internalFailure("cannot create a temporary server certificate: \(error)"))
        }
    }
}
