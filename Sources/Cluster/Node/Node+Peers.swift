import HashTreeCollections
import Logging
import Crypto
import EventLoop
import Raft
import Synchronization
import TLS
import TrustStore

extension Node {
    /// Everybody else in the cluster, with the key each is known by: from the replicated membership, or,
    /// until that has arrived, from the answer to the join; and those whom these have introduced.
    var knownPeers: [MemberFile.Peer] { ownPeers + search.introduced }

    /// Those whom this member knows by itself.
    var ownPeers: [MemberFile.Peer] {
        let told = peersOfJoin(beyond: state)
        let left = Set(told.map(\.id) + [identity.id])
        return told + state.members.values.filter { !left.contains($0.id) }.map(MemberFile.Peer.init)
    }

    /// Until a joiner has read the log as far as its own join, its state names the members of former times, who may all be gone.
    nonisolated func peersOfJoin(beyond state: TrustState) -> [MemberFile.Peer] {
        state.members[identity.id] == nil && state.removedMembers[identity.id] == nil ? bootstrapPeers : []
    }

    /// From any thread, by the current view. A removed member's key is known too: it is told so, and nothing else.
    nonisolated func isKnownPeerKey(_ key: [UInt8]) -> Bool {
        if introducedKeys.withLock({ $0.contains(key) }) { return true }
        let state = box.view.state
        if peersOfJoin(beyond: state).contains(where: { $0.publicKey == key }) { return true }
        return state.member(publicKey: key).map { $0.id != identity.id } ?? (state.removedMember(publicKey: key) != nil)
    }

    /// Not fenced: a recovery by mistake must not end the cluster that still works.
    private static let formerMemberNotice = "this cluster went on without your member (credence member recover); "
        + "remove its data with `credence member wipe`, and join again"

    func updateLinks() {
        followPace()
        watchMembership()
        let wanted = Dictionary(neighbours.filter { !isVerifier($0.id) }.map { ($0.id, $0) }, uniquingKeysWith: { first, _ in first })
        for (id, link) in links where wanted[id] != link.peer {
            if let same = wanted[id], same.publicKey == link.peer.publicKey {
                link.moved(to: same)
            } else {
                link.close()
                links[id] = nil
            }
        }
        let missing = wanted.filter { links[$0.key] == nil }
        for (id, peer) in missing { links[id] = makeLink(to: peer) }
        // A replica's next tick may be a while off.
        if !missing.isEmpty { loop.execute { [weak self] in self?.assumeIsolated { $0.dialPeers(now: .now()) } } }
        // A removed member's key stops working at once, on connections that are open as well.
        let known = Set(knownPeers.map(\.id))
        for (member, connection) in inbound where !known.contains(member) {
            inbound[member] = nil
            connection.close()
        }
        forgetRemovedMembers()
        reports = reports.filter { known.contains($0.key) }
        accounts.keep { known.contains($0) }
        clock.keep { known.contains($0) }
        appliedTimes.keep { known.contains($0) || $0 == identity.id }
        clockWarnings = clockWarnings.filter { known.contains($0.key) || $0.key == identity.id }
        whereabouts.told = whereabouts.told.filter { known.contains($0.key) }
    }

    /// Handshakes that one turn of the loop may begin: a voter that starts has hundreds to make.
    private static let dialsPerTurn = 16

    func dialPeers(now: MonotonicInstant) {
        var left = Self.dialsPerTurn
        for link in links.values where link.tick(now: now) {
            left -= 1
            if left == 0 { return }
        }
    }

    func resetSilentLinks(now: MonotonicInstant) {
        for (peer, link) in links { link.resetIfSilent(lastHeard: reports[peer]?.at, now: now) }
        // Who dials reports there. What a cut network holds back would come after it has healed, and be taken for news.
        for (member, connection) in inbound where connection.looksDead() {
            inbound[member] = nil
            connection.close()
            logger.info("a member's silent connection is closed", metadata: ["member": "\(name(of: member))"])
        }
    }

    /// Everybody with whom there is a connection, whoever opened it.
    var connectedMembers: [MemberID] {
        links.filter { $0.value.isReady }.map(\.key) + inbound.keys.filter { links[$0]?.isReady != true }
    }

    /// The peer may have been started again: it knows of no leader, and this member nothing of it.
    private func met(_ member: MemberID) {
        step(.connected(member))
        report(to: member, now: .now())
        carryOnSoon()
    }

    private func makeLink(to peer: MemberFile.Peer) -> PeerLink {
        PeerLink(
            to: peer, hints: whereabouts.hints, dial: PeerDialer(loop: loop, identity: identity),
            connect: { [unowned self] transport, peerProtocol, onEnd in
                makeConnection(transport, with: peer, speaking: peerProtocol, isDialled: true, onEnd: onEnd)
            },
            onProblem: { [logger] problem in
                logger.info("a member cannot be reached", metadata: ["member": "\(peer.name)", "reason": "\(problem)"])
            })
    }

    /// Called on the loop, and only makes.
    private nonisolated func makeConnection(
        _ transport: any Transport, with peer: MemberFile.Peer, speaking peerProtocol: PeerProtocol, isDialled: Bool,
        onEnd: @escaping (String) -> Void
    ) -> PeerConnection {
        // Once for the connection: it must not gain anything when its member's record goes.
        let isVerifier = assumeIsolated { $0.isVerifier(peer.id) }
        return PeerConnection(
            transport, with: peer.id, speaking: peerProtocol, isDialled: isDialled, clusterID: identity.clusterID,
            owner: PeerConnection.Owner(
                greeting: { [unowned self] in assumeIsolated { $0.greeting(for: peer.id, peerProtocol) } },
                objection: { [weak self] hello in self?.assumeIsolated { $0.objection(to: hello, ofVerifier: isVerifier) } },
                onHello: { [weak self] in
                    self?.assumeIsolated { node in
                        if !isDialled { node.links[peer.id]?.renew(now: .now()) }
                        node.met(peer.id)
                    }
                },
                onFrame: { [weak self] frame in
                    self?.assumeIsolated { isVerifier ? $0.received(frame, fromVerifier: peer.id) : $0.received(frame, from: peer.id) }
                },
                onGoodbye: { [weak self] reason in self?.assumeIsolated { $0.links[peer.id]?.dismissed(reason) } },
                onFenced: { [weak self] reason in if !isVerifier { self?.assumeIsolated { $0.fence(reason) } } }, onEnd: onEnd))
    }

    private func greeting(for peer: MemberID, _ peerProtocol: PeerProtocol) -> [PeerFrame] {
        let hello = PeerFrame.hello(
            PeerHello(
                clusterID: identity.clusterID, member: identity.id, featureLevel: UInt32(clamping: announcedFeatureLevel),
                lineage: ownLineage, known: lineageFile.peers[peer]))
        guard peerProtocol == .bothWays, !identity.isVerifier else { return [hello] }
        return [hello, .reached(at: whereabouts.own)]
    }

    /// Over this member's own connection, or while there is none over the peer's. What is enqueued leaves at the end of the turn.
    @discardableResult func send(_ frame: PeerFrame, to member: MemberID) -> Bool {
        guard let connection = links[member]?.connection ?? inbound[member], connection.enqueue(frame) else { return false }
        if connection.isFirstWaiting { unflushed.append(connection) }
        // A step and a tick flush when they are done; whatever else sends must not wait for the next of them.
        if !isStepping, !isTicking, !isFlushDue {
            isFlushDue = true
            loop.execute { [weak self] in self?.assumeIsolated { $0.flushLinks() } }
        }
        return true
    }

    /// In the order in which something was put there: voters come before learners.
    func flushLinks() {
        isFlushDue = false
        let written = unflushed
        unflushed.removeAll(keepingCapacity: true)
        for connection in written { connection.flush() }
    }

    /// Takes over a connection on which TLS has agreed on the peer protocol. Only a key that the
    /// membership names is listened to; certificates' names and dates do not matter.
    func accept(_ detached: DetachedTLSStream) {
        guard run == .running else { return }
        let stream: TLSStream
        do {
            stream = try TLSStream.adopt(detached, on: loop)
        } catch {
            logger.debug("a peer connection could not be taken over", metadata: ["reason": "\(error)"])
            return
        }
        guard let certificate = stream.peerCertificates.first,
            let peer = knownPeers.first(where: { $0.publicKey == certificate.subjectPublicKeyInfo })
        else {
            if let removed = state.removedMember(publicKey: stream.peerCertificates.first?.subjectPublicKeyInfo ?? []) {
                if removed.isLeftBehind { return PeerConnection.sayGoodbye(Self.formerMemberNotice, over: stream) }
                removedTold.insert(removed.id)
                return PeerConnection.sayFenced(Self.removedReason, over: stream)
            }
            return PeerConnection.sayGoodbye("your key is not in the membership that this member knows", over: stream)
        }
        listen(to: peer, over: stream)
    }

    private func listen(to peer: MemberFile.Peer, over stream: TLSStream) {
        let peerProtocol = stream.negotiatedProtocol.flatMap(PeerProtocol.init(rawValue:)) ?? .oneWay
        let connection = makeConnection(stream, with: peer, speaking: peerProtocol, isDialled: false) { [weak self] reason in
            self?.assumeIsolated { node in
                node.inbound[peer.id] = nil
                node.logger.debug("a peer connection ended", metadata: ["member": "\(peer.name)", "reason": "\(reason)"])
            }
        }
        // One per member: a second one means that the first is dead on the other side.
        inbound.updateValue(connection, forKey: peer.id)?.close()
        connection.start()
    }

    private func received(_ frame: PeerFrame, fromVerifier member: MemberID) {
        guard isVerifier(member) else { return }
        switch VerifierFrame(frame, term: core.term) {
        case .heard: received(frame, from: member)
        case .wantsKeys(let issuer): _ = keyQuestion(for: issuer)
        case .ignored: logger.debug("a verifier's frame is ignored", metadata: ["member": "\(name(of: member))"])
        }
    }

    private func received(_ frame: PeerFrame, from member: MemberID) {
        guard run == .running else { return }
        switch frame {
        case .raft(let message):
            guard message.from == member, message.to == identity.id else {
                logger.warning("a member sent another's message", metadata: ["member": "\(name(of: member))"])
                return
            }
            step(.received(message))
        case .proposal(let encoded): accept(encoded, from: .member(member))
        case .proposalRejected(let id, let obstacle): rejected(id, obstacle, by: member)
        case .status(let report):
            let isFirst = reports[member].map { $0.at + Self.offlineAfter < .now() } ?? true
            reports[member] = ReceivedReport(report: report, at: .now(), wallClock: WallClock.nowMilliseconds())
            // Only now it is known what the member understands, the time above all, which it may wait for.
            if isFirst { self.report(to: member, now: .now()) }
            // A verifier dates nothing, and could put the time in doubt.
            if !isVerifier(member) {
                clock.heard(wall: report.wallClockMilliseconds, time: report.clusterTimeMilliseconds, from: member, at: .now())
            }
            appliedTimes.applied(report.appliedIndex, by: member, at: .now(), time: clock.now(at: .now()))
            heardGrowth(of: member, to: report.lineageCounter)
            watchClock(of: member)
            // Each look goes over all members, so the reports of hundreds of replicas share that of the next tick.
            if !isSparse || votes(member) { settleEffects(now: .now()) }
            compare(with: report, of: member)
        case .transfer(let target): transferAsked(to: target, by: member)
        case .reached(let addresses): told(where: member, isReached: addresses)
        case .rosterAsked: send(.roster(roster(for: member)), to: member)
        case .sight(let sight): sights.heard(sight, from: member)
        case .accountsAsked: send(.accounts(ownAccounts(now: .now())), to: member)
        case .accounts(let told): heard(told, from: member)
        case .roster(let roster): search.introductions.heard(roster, from: member)
        // Only the answer to this member's own hello may say so (`PeerConnection`); unasked it is nobody's to say.
        case .fenced(let reason):
            logger.warning("a member wants this one out, unasked; ignored", metadata: ["member": "\(name(of: member))", "reason": "\(reason)"])
        case .goodbye, .hello: break
        }
    }
}

extension MemberFile.Peer {
    init(_ record: MemberRecord) {
        self.init(id: record.id, name: record.name, addresses: record.addresses, publicKey: record.publicKey)
    }
}
