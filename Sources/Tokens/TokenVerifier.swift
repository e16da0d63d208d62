internal import JOSE
internal import TrustStore

/// Decides about one token. A function of the token, the view and the time: the same on every member.
/// Whether this member may vouch at all (freshness) is for the caller to add.
package enum TokenVerifier {
    /// - Parameters:
    ///   - now: the cluster's time, as this member knows it; see `TokenClock`.
    ///   - cache: of the loop that calls; nil checks every signature.
    package static func verify(
        _ token: Span<UInt8>, in view: TokenView, now: Int64,
        expecting expectation: Expectation = Expectation(), cache: SignatureCache? = nil
    ) -> Verdict {
        guard token.count <= JWSCompact.bytesMax else { return .rejected(.malformed) }
        let clock = TokenClock.now(wallClock: now, appliedAtMilliseconds: view.state.appliedAtMilliseconds)
        let verdict = verify(token, in: view, at: clock, expecting: expectation, cache: cache)
        guard clock != now else { return verdict }
        return TokenClock.agreed(verdict, verify(token, in: view, at: now, expecting: expectation, cache: cache))
    }

    private static func verify(
        _ token: Span<UInt8>, in view: TokenView, at clock: Int64, expecting expectation: Expectation,
        cache: SignatureCache?
    ) -> Verdict {
        let hash = cache == nil ? 0 : SignatureCache.hash(token)
        let verified: VerifiedToken
        if let known = cache?.verified(token, hash: hash), view.isCurrent(known, at: clock) {
            cache?.lookups.threadHits.increment()
            verified = known
        } else {
            do throws(RejectionReason) {
                if let lookup = APIKeyLookup(token, in: view, at: clock) {
                    verified = try lookup.token()
                } else {
                    verified = try signatureChecked(token, in: view, at: clock, cache: cache)
                    cache?.offer(token, verified, hash: hash)
                }
            } catch {
                return .rejected(error)
            }
        }
        var first = FirstFault()
        TokenRules.judge(verified, in: view, at: clock, expecting: expectation, telling: &first)
        if let reason = first.reason { return .rejected(reason, verified) }
        guard verified.foreign != nil, expectation.audience == .api else { return .accepted(verified) }
        return .accepted(VerifiedToken(verified, scopes: view.apiScopes(ofExternal: verified) ?? ScopeSet([])))
    }

    /// Cheapest first: a stranger's garbage costs no public-key operation unless it names a live key.
    private static func signatureChecked(
        _ token: Span<UInt8>, in view: TokenView, at now: Int64, cache: SignatureCache?
    ) throws(RejectionReason) -> VerifiedToken {
        let known = cache?.lastHeader
        let jws: JWSCompact
        do { jws = try JWSCompact(parsing: token, known: known) } catch { throw .malformed }
        // An empty payload is legal in a JWS, but never claims.
        guard !jws.payload.isEmpty else { throw .malformed }
        try view.checkType(of: jws)
        guard let algorithm = jws.header.algorithm else { throw .unsupportedAlgorithm }
        let asked = try AskedSigner(jws, algorithm, in: view)
        let (signer, key) = try view.signer(asked, of: jws, algorithm, token, at: now, cache: cache?.shared)
        let newDigest: SignatureDigest? = try checkSignature(of: jws, token, key: key, cache: cache)
        if let cache, known?.begins(token) != true { cache.lastHeader = KnownHeader(of: jws, token) }
        guard let claims = asked.claims ?? (try? view.claims(jws.payload)) else { throw .malformed }
        let verified: VerifiedToken = try verified(claims, of: jws, token, by: signer)
        if let newDigest { cache?.shared?.insert(newDigest, expiresAt: verified.expiresAt, now: now) }
        return verified
    }

    /// - Returns: the digest to add to the shared cache, or nil if it is already there or cannot be cached.
    private static func checkSignature(
        of jws: JWSCompact, _ token: Span<UInt8>, key: JWSVerificationKey, cache: SignatureCache?
    ) throws(RejectionReason) -> SignatureDigest? {
        let digest: SignatureDigest? = cache?.shared?.digest(of: token, key: key)
        if let digest, let cache, cache.shared?.contains(digest) == true {
            cache.lookups.sharedHits.increment()
            return nil
        }
        cache?.lookups.misses.increment()
        guard key.isValidSignature(jws.signature.span, for: token.extracting(0..<jws.signedByteCount)) else {
            throw .badSignature
        }
        return digest
    }

    private static func verified(
        _ claims: JWTClaims, of jws: JWSCompact, _ token: Span<UInt8>, by signer: TokenSigner
    ) throws(RejectionReason) -> VerifiedToken {
        var faults: [TokenFault] = []
        let verified = VerifiedToken(claims, by: signer, id: signer.tokenID(claims, jws, token), faults: &faults)
        if let fault = faults.first { throw fault.reason }
        return verified
    }

    /// Whether a token is one that only an imported key can have made. A member that is behind may not have the key yet,
    /// so for such a token its `bad_signature` says no more than `unknown_key` does for another.
    package static func isForImportedKeys(_ token: Span<UInt8>) -> Bool {
        guard let jws = try? JWSCompact(parsing: token) else { return false }
        return TokenView.isForImportedKeys(jws.header)
    }
}
