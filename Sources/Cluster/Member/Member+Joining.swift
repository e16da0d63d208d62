import Crypto
import EventLoop
import HashTreeCollections
package import Intake
import Notation
import Raft
package import TrustStore

/// A join token as handed to the operator. The log has its secret too, sealed, for administrators who look it up.
package struct JoinTokenGrant: Equatable, Sendable {
    package let id: String
    package let createdAt: Int64
    package let token: JoinToken
    package let admission: Admission
}

extension Member {
    /// Makes a token that admits one member of this name, or replicas named after it, through any member.
    package func createJoinToken(
        for name: String, admitting admission: Admission = Admission(), by actor: TrustStore.Actor, requestID: RequestID? = nil
    ) async throws(ProposeError) -> JoinTokenGrant {
        let state = view.state
        guard let cluster = state.cluster else { throw .noLeader }
        let secret = Hex.encode(SecureRandom.bytes(JoinToken.secretBytes))
        let now = time.roughSeconds
        // A token without an expiry can outlive the addresses of all members.
        let addresses: [String] = shared.serviceAddresses.prefix(admission.isEphemeral ? 1 : 0) + state.joinAddresses
        let token = JoinToken(
            serverName: name, fingerprint: state.joinTokenFingerprint,
            addresses: JoinToken.fitting(addresses), secret: secret,
            expiresAt: admission.isEphemeral ? RFC3339.secondsMax : now + cluster.settings.joinTokenSeconds,
            isForVerifiers: admission.isForVerifiers, isEphemeral: admission.isEphemeral)
        let id = JoinSecret.tokenID(of: secret)
        let new = AddJoinToken(
            id: id, memberName: name, secretHash: JoinSecret.hash(of: secret), expiresAt: token.expiresAt,
            sealedSecret: admission.isEphemeral ? nil : identity.custody.sealToken(secret, for: .joinToken(id: id)), admission: admission)
        let committed = try await propose(new, by: actor, requestID: requestID)
        // A client's retry finds its first token on record, with another secret.
        guard committed.result.id == id else {
            throw .refused(
                CommandRefusal(
                    .requestReused,
                    "an earlier attempt of this request created the join token; look it up with `credence cluster list-tokens`, or create a new one"))
        }
        return JoinTokenGrant(id: committed.result.id, createdAt: now, token: token, admission: admission)
    }

    /// Nil for a token of the first version, or from before the cluster's encryption key was rotated.
    package func secret(of token: JoinTokenRecord) -> String? { identity.custody.secret(of: token) }

    /// Admits the holder of a join secret as a learner: one log entry consumes the token and adds the
    /// member. Repeating a join that succeeded, with the same id and key, succeeds again.
    package func redeemJoinToken(
        _ request: JoinRequest, from address: String?
    ) async throws(ProposeError) -> JoinResponse {
        let tokenID = JoinSecret.tokenID(of: request.secret)
        // The token may be younger than this view, and a stranger's guess must not reach the log.
        if !view.state.isJoinTokenKnown(tokenID) { try await readBarrier() }
        let state = view.state
        guard state.isJoinTokenKnown(tokenID), let cluster = state.cluster else {
            throw .refused(CommandRefusal(.joinTokenUnknown, "No matching cluster join operation found"))
        }
        // Waiting verifiers retry, and must not fill the log.
        if state.members[request.memberID] == nil, let refusal = state.joinTokens[tokenID].flatMap(state.refusalIfFull) { throw .refused(refusal) }
        let candidate = try admit(request, by: state.joinTokens[tokenID], cluster: cluster)
        if let member = state.members[request.memberID] {
            guard member.publicKey == candidate.publicKey else {
                throw .refused(CommandRefusal(.joinTokenUsed, "the join token was used by another machine; create a new one"))
            }
            // It did not hear that it was admitted, and its operator tried with a newer token.
            guard member.joinTokenID == tokenID else {
                throw .refused(
                    CommandRefusal(
                        .joinTokenUsed,
                        "this machine already joined as member \(member.name) but did not receive the response; retry with the original token, or remove "
                            + "the member (`credence cluster remove \(ShellWord.quoted(member.name))`), empty this data directory, and join with a new token"))
            }
        }
        _ = try await propose(
            JoinMember(tokenID: tokenID, secretHash: JoinSecret.hash(of: request.secret), member: candidate),
            by: TrustStore.Actor(id: candidate.name, method: "join", address: address))
        return try response(to: request, cluster: cluster, tokenID: tokenID, tellers: await driver.ask { core, _ in core.peersForJoiner })
    }

    /// Signs the joiner's key with the cluster CA.
    ///
    /// - Parameter token: nil once it is used up; the log then adds nobody.
    private func admit(_ request: JoinRequest, by token: JoinTokenRecord?, cluster: ClusterRecord) throws(ProposeError) -> NewMember {
        let signed: CertificateRequest
        do {
            signed = try CertificateRequest(der: request.certificateRequest)
        } catch {
            throw .refused(CommandRefusal(.invalid, "field \"certificate_request\" is not a signed PKCS #10 request: \(error)"))
        }
        do {
            let authorityKey = try PrivateKey(
                pkcs8: identity.custody.open(cluster.sealedCAKey, for: .authorityKey))
            let certificate = try Founding.makeMemberCertificate(
                signed.publicKey, clusterID: cluster.id, member: request.memberID,
                authority: Certificate(der: cluster.caCertificate), authorityKey, now: time.roughSeconds,
                // What the log refuses stands in it all the same, where verifiers read it.
                isVerifier: token?.admission.isForVerifiers ?? true)
            let name = token.flatMap { $0.memberName == request.serverName ? $0.name(of: request.memberID) : nil }
            return NewMember(
                id: request.memberID, name: name ?? request.serverName, addresses: request.addresses,
                publicKey: signed.publicKey.spki, certificate: certificate.der, featureLevel: request.featureLevel)
        } catch {
            throw .keyUnavailable("cannot issue the member certificate: \(error)")
        }
    }

    /// From the record that the log made, which at a repeat is the first join's.
    private func response(
        to request: JoinRequest, cluster: ClusterRecord, tokenID: String, tellers: Set<MemberID>
    ) throws(ProposeError) -> JoinResponse {
        let state = view.state
        guard let member = state.members[request.memberID], member.joinTokenID == tokenID else {
            throw .refused(CommandRefusal(.memberUnknown, "the member was removed during this request"))
        }
        let peers = state.members.values.filter { $0.id != member.id && tellers.contains($0.id) }.sorted { $0.name < $1.name }
        return JoinResponse(
            clusterID: cluster.id, certificate: member.certificate, caCertificate: cluster.caCertificate,
            peers: peers.map(Peer.init), dataKey: member.isVerifier ? nil : identity.custody.shared)
    }
}

extension ClusterRecord {
    /// By what a joiner recognises the cluster: SHA-256, lower hexadecimal. Of the CA, so that a renewed certificate does not
    /// spoil a token; of the certificate itself, when an operator brought one that the CA has nothing to do with.
    package var joinFingerprint: String {
        let anchor = isServerCertificateOperators ? serverCertificate.first ?? caCertificate : shownAuthority
        return Hex.encode(SHA256.hash(anchor))
    }
}

extension TrustState {
    /// Every member supports `ClusterIdentityProof`, so a token outlives an operator's certificate too.
    package var joinTokenFingerprint: String {
        guard let cluster else { return "" }
        return Hex.encode(SHA256.hash(cluster.shownAuthority))
    }

    /// Waiting to be redeemed, or redeemed by a member that is still here.
    fileprivate func isJoinTokenKnown(_ id: String) -> Bool {
        joinTokens[id] != nil || members.values.contains { $0.joinTokenID == id }
    }
}
