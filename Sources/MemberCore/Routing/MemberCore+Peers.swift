import Instants
package import Raft
import TrustStore

/// Routes the handshakes and frames of peers.
extension MemberCore {
    // MARK: - Handshake

    /// Returns the peer that has opened a connection with this public key.
    package func identify(publicKey: [UInt8]) -> Result<Peer, PeerObjection> {
        if let peer = discovery.peer(withKey: publicKey, context) { return .success(peer) }
        let removed = context.state.removedMember(publicKey: publicKey)
        return .failure(Discovery.objection(toFormerMember: removed))
    }

    /// The transport asks this once for each connection, so that a verifier gains nothing when its record is removed.
    package func isVerifier(_ member: MemberID) -> Bool { context.isVerifier(member) }

    /// Returns the frames that this member sends first on a connection.
    package func greeting(for peer: MemberID) -> [PeerFrame] {
        let hello = PeerHello(
            clusterID: context.setup.clusterID, member: context.id,
            featureLevel: UInt32(clamping: context.announcedFeatureLevel), lineage: integrity.ownLineage,
            known: integrity.knownLineage(of: peer))
        guard !context.setup.isVerifier else { return [.hello(hello)] }
        return [.hello(hello), .reached(at: context.setup.own.addresses)]
    }

    /// Checks a peer's hello, and returns nil if the peer may use the connection. This may produce effects. If the hello
    /// shows that this member runs from a copied data directory, it halts before it handles any frame.
    package func objection(to hello: PeerHello, fromVerifier isVerifier: Bool, at clocks: ClockReading)
        -> PeerObjection?
    {
        context.clocks = clocks
        if let objection = floor.objection(to: hello, context, &effects) { return objection }
        switch integrity.check(hello, fromVerifier: isVerifier, context, &effects) {
        case .accepted: break
        case .rejected(let objection): return objection
        case .ownCopyDetected(let reason): fence(reason)
        }
        return nil
    }

    /// The peer may have restarted, in which case it knows neither the leader nor this member's status.
    func greeted(_ peer: MemberID) {
        step(.connected(peer))
        sendReport(to: [peer])
        backfill.greeted(peer)
        effects.append(.later(.retry))
    }

    /// Handles a dial that found another peer's key at an address. That peer is then dialed there.
    func saw(_ publicKey: [UInt8], at address: String) {
        guard context.lifecycle.isRunning, let peer = discovery.peer(withKey: publicKey, context) else { return }
        if discovery.sawKey(of: peer.id, context) { peersChanged() }
        effects.append(.tryAddress(address, of: peer))
    }

    // MARK: - Frames

    func received(_ frame: PeerFrame, onLinkFrom peer: MemberID, asVerifier: Bool) {
        // The verifier may have been removed since it opened the connection.
        if asVerifier, !context.isVerifier(peer) { return }
        switch frame {
        case .status(let report): received(report, onLinkFrom: peer)
        case .raft: if detours.receivedDirectly(from: peer, context) { context.routes = detours.routes }
        default: break
        }
        if asVerifier { received(frame, fromVerifier: peer) } else { received(frame, from: peer) }
    }

    /// The frame is handled as if its author had sent it directly, so a verifier gains nothing by a detour.
    private func received(_ detoured: DetouredFrame, through peer: MemberID) {
        guard detours.received(detoured, from: peer, context, &effects) else { return }
        if !context.raft.isLeader { context.routes = detours.routes }
        if context.isVerifier(detoured.author) {
            received(detoured.frame, fromVerifier: detoured.author)
        } else {
            received(detoured.frame, from: detoured.author)
        }
    }

    private func received(_ frame: PeerFrame, fromVerifier peer: MemberID) {
        switch VerifierFrame(frame, term: context.raft.term) {
        case .heard: received(frame, from: peer)
        case .wantsKeys(let issuer): effects.append(.refreshIssuerKeys(issuer: issuer))
        case .hasStopped: propagation.noteStop(of: peer, context)
        case .ignored: effects.logDebug("ignored a frame from a verifier", ["member": context.name(of: peer)])
        }
    }

    private func received(_ frame: PeerFrame, from peer: MemberID) {
        guard context.lifecycle.isRunning else { return }
        switch frame {
        case .raft(let message) where message.from == peer && message.to == context.id:
            step(.received(message))
        case .routed(let inner, let author, let recipient):
            received(DetouredFrame(frame: inner, author: author, recipient: recipient), through: peer)
        case .raft:
            effects.logWarning(
                "a member sent a message that names a different sender", ["member": context.name(of: peer)])
        case .proposal(let encoded): proposals.accept(encoded, from: .member(peer), ledger, context, &effects)
        case .proposalRejected(let id, let obstacle): proposals.rejected(id, obstacle, by: peer, &effects)
        case .transfer(let target):
            effects.logNotice("transferring leadership", ["asked_by": context.name(of: peer)])
            step(.unawaitedTransfer(to: target))
        case .reached(let addresses): discovery.received(addresses: addresses, from: peer, &effects)
        case .rosterAsked:
            let roster = discovery.roster(for: peer, isFresh: reads.freshness(context).isFresh, context)
            effects.send(.roster(roster), to: peer)
        case .roster(let roster): discovery.received(roster, from: peer)
        case .status(let report): received(report, from: peer)
        case .connectivity(let connectivity): reports.received(connectivity, from: peer, now: context.now)
        case .use(let message): received(message, from: peer)
        case .audit(let message): backfill.received(message, from: peer, context, &effects)
        case .relayAsked: relayReports(to: peer)
        case .relayed(let relayed): received(relayed, from: peer)
        case .staleMembers(let stale): received(stale, from: peer)
        case .reportWanted(let index):
            propagation.oweReport(of: index, to: peer)
            sendReport(to: propagation.takeOwedReports(applied: context.appliedIndex))
        case .relayWanted(let index):
            if propagation.begin(forReplica: peer, index: index, context) { updatePropagation() }
        // Only a response to this member's own hello can fence it, and that arrives as `Input.fenced`.
        case .fenced(let reason):
            effects.logWarning(
                "ignored an unsolicited request from a member to shut this member out",
                ["member": context.name(of: peer), "reason": reason])
        case .goodbye, .hello: break
        }
    }
}
