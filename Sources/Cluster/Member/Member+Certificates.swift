package import Crypto
import EventLoop
import HashTreeCollections
import Notation
package import Tokens
package import TrustStore

/// An add token as handed to whoever asked for it. The log has its secret too, sealed, for administrators who look it up.
package struct AddTokenGrant: Equatable, Sendable {
    package let record: NewAddToken
    package let secret: String
    package let createdAt: Int64
}

extension Member {
    /// The entry of a client certificate that was proved in the TLS handshake. As for a token, a member that may not
    /// know of its removal does not vouch.
    package func authenticate(
        _ certificate: Certificate, in view: MemberView, asLastKnown: Bool = false
    ) throws(RejectionReason) -> TrustedCertificateRecord {
        if asLastKnown, let known = try? CertificateVerifier.entry(of: certificate, in: view.tokens, now: time.roughSeconds) {
            uses.record(known, in: view.tokens, now: time.roughSeconds)
            return known
        }
        do throws(RejectionReason) {
            let record = try CertificateVerifier.entry(of: certificate, in: view.tokens, now: try known())
            guard freshness(of: view).isFresh else { throw .memberStale }
            uses.record(record, in: view.tokens, now: time.roughSeconds)
            return record
        } catch {
            throw reported(error, about: certificate, in: view)
        }
    }

    /// As `authenticate` for a certificate without an entry: by the authority that it leads to. An entry wins over authorities,
    /// also one that says no.
    package func authenticate(
        _ certificate: Certificate, sent: [Certificate], in view: MemberView, paths: PathCache, asLastKnown: Bool = false
    ) throws(RejectionReason) -> TrustedCertificateRecord {
        guard !view.tokens.hasEntry(for: certificate) else { return try authenticate(certificate, in: view, asLastKnown: asLastKnown) }
        if asLastKnown, let known = try? CertificateVerifier.vouched(certificate, sent: sent, in: view.tokens, now: time.roughSeconds, paths: paths) {
            return known
        }
        do throws(RejectionReason) {
            let record = try CertificateVerifier.vouched(
                certificate, sent: sent, in: view.tokens, now: try known(), paths: paths)
            guard freshness(of: view).isFresh else { throw .memberStale }
            return record
        } catch {
            throw reported(error, about: certificate, in: view)
        }
    }

    /// A client that proves itself by a token signed with its key (RFC 7523). It counts once `useUp` has said so.
    package func authenticate(
        assertion: Span<UInt8>, path: String, in view: MemberView
    ) throws(RejectionReason) -> ClientAssertion {
        do throws(RejectionReason) {
            let verified = try ClientAssertion.verify(assertion, in: view.tokens, path: path, now: try known())
            guard freshness(of: view).isFresh else { throw .memberStale }
            uses.record(verified.client, in: view.tokens, now: time.roughSeconds)
            return verified
        } catch {
            guard !error.isOfMember, !FinalRejection.applies(toAssertion: error), !freshness(of: view).isFresh else { throw error }
            throw .memberStale
        }
    }

    /// The reason to report for a rejected client certificate. A stale member reports only a `FinalRejection`.
    func reported(_ reason: RejectionReason, about certificate: Certificate, in view: MemberView) -> RejectionReason {
        guard !reason.isOfMember, !freshness(of: view).isFresh else { return reason }
        return FinalRejection.applies(to: certificate, at: time.roughSeconds) ? reason : .memberStale
    }

    /// Unix seconds.
    private func known() throws(RejectionReason) -> Int64 {
        guard let seconds = time.seconds else { throw .clockUnsure }
        return seconds
    }

    /// Uses an assertion up, in the whole cluster: it is revoked until it ends. Members of all versions refuse it then.
    ///
    /// - Returns: false when it was used before.
    package func useUp(_ assertion: ClientAssertion, from address: String?, timeout: Duration = defaultTimeout) async throws(ProposeError) -> Bool {
        let once = RevokeTokens([RevokeTokens.Token(id: assertion.tokenID, expiresAt: assertion.expiresAt)], reason: "used as client_assertion")
        let actor = TrustStore.Actor(id: assertion.client.fingerprint, method: "certificate", address: address)
        // The outcome is how many of them were not revoked yet.
        return try await propose(once, by: actor, timeout: timeout).result.id == "1"
    }

    /// Makes a token that adds one certificate, once, through any member.
    package func createAddToken(
        name: String, isRestricted: Bool, projects: [String], into destination: ChangeDestination, by actor: TrustStore.Actor, requestID: RequestID? = nil
    ) async throws(ProposeError) -> AddTokenGrant {
        let secret = Hex.encode(SecureRandom.bytes(AddSecret.bytes))
        let now = time.roughSeconds
        let lifetime = view.state.settings.addTokenSeconds
        let id = AddSecret.tokenID(of: secret)
        let token = NewAddToken(
            id: id, secretHash: AddSecret.hash(of: secret), name: name, isRestricted: isRestricted, projects: projects,
            expiresAt: lifetime == 0 ? nil : now + lifetime, sealedSecret: identity.custody.sealToken(secret, for: .addToken(id: id)))
        let committed = try await destination.commit(token, by: actor, requestID: requestID)
        // A client's retry finds its first token on record, with another secret.
        guard committed.result.id == token.id else {
            throw .refused(
                CommandRefusal(
                    .requestReused,
                    "an earlier attempt of this request created the enrollment token; look it up with `credence trust list-tokens`, or create a new one"))
        }
        return AddTokenGrant(record: token, secret: secret, createdAt: now)
    }

    /// Nil for a token of the first version, or from before the cluster's encryption key was rotated.
    package func secret(of token: AddTokenRecord) -> String? { identity.custody.secret(of: token) }

    /// Trusts the certificate, and uses the token up. The same use again succeeds again.
    package func redeemAddToken(
        secret: String, certificate: Certificate, from address: String?, into destination: ChangeDestination
    ) async throws(ProposeError) {
        let hash = AddSecret.hash(of: secret)
        // The token may be younger than this view, and a stranger's guess must not reach the log.
        if !view.state.isKnown(hash, for: certificate) { try await readBarrier() }
        guard view.state.isKnown(hash, for: certificate) else {
            throw .refused(CommandRefusal(.addTokenUnknown, "No matching certificate add operation found"))
        }
        var use = RedeemAddToken(secretHash: hash, fingerprint: certificate.fingerprint, certificate: certificate.der)
        if view.state.addTokens[AddSecret.tokenID(of: secret)]?.roleID != nil { use.expiresAt = certificate.notAfterAt }
        try await destination.commit(
            use, by: TrustStore.Actor(id: certificate.fingerprint, method: "add_token", address: address))
    }
}

extension TrustState {
    /// Whether there is such a token, or this certificate has used it.
    fileprivate func isKnown(_ hash: [UInt8], for certificate: Certificate) -> Bool {
        if let used = certificates[certificate.fingerprint]?.tokenHash, constantTimeEqual(used, hash) { return true }
        return addTokens.values.contains { constantTimeEqual($0.secretHash, hash) }
    }
}

/// What the cluster keeps of the secret of an add token: enough to recognise it, nothing to redeem it with. The names
/// differ from those of `JoinSecret`, so that one kind can never serve as the other.
enum AddSecret {
    static let bytes = 32

    static func hash(of secret: String) -> [UInt8] {
        TokenSecretHash.ofEnrollment(secret)
    }

    static func tokenID(of secret: String) -> String {
        UUIDText.hashed("credence add token id\0\(secret)")
    }
}
