package import Tokens

/// Combines the verdict on a token with what the member knows about its own freshness and the time.
package enum TokenJudge {
    /// - Parameters:
    ///   - isTimeKnown: If false, `now` is an estimate, and only a verdict that is independent of the time is passed on.
    ///   - freshness: Called after the signature check, so that the time for that check counts against the bound.
    ///   - mayVouch: Returns true if the member may accept a token with this freshness.
    ///   - wantKeys: Called with an external issuer that may have published a new key.
    package static func judge(
        _ token: Span<UInt8>, in view: TokenView, now: Int64, isTimeKnown: Bool, expecting: Expectation,
        cache: SignatureCache?, freshness: () -> Freshness, mayVouch: (Freshness) -> Bool, wantKeys: (String) -> Void
    ) -> (verdict: Verdict, freshness: Freshness) {
        let verdict: Verdict = TokenVerifier.verify(token, in: view, now: now, expecting: expecting, cache: cache)
        let freshness: Freshness = freshness()
        guard isTimeKnown || verdict.reason?.dependsOnTime == false else { return (.rejected(.clockUnsure), freshness) }
        switch verdict {
        case .accepted(let verified):
            return (mayVouch(freshness) ? verdict : .rejected(.memberStale, verified), freshness)
        // `isOfMember` is true for a reason that concerns this member and not the token.
        case .rejected(let reason, let verified) where !freshness.isFresh && !reason.isOfMember:
            // The changes that a stale member has missed could reverse a rejection. This applies under either policy.
            let isFinal: Bool = FinalRejection.applies(
                reason, to: token, verified: verified, in: view, expecting: expecting)
            return (isFinal ? verdict : .rejected(.memberStale, verified), freshness)
        case .rejected(let reason, _):
            if reason.suggestsNewIssuerKey || reason == .unknownCertificate,
                let issuer: String = TokenVerifier.issuerOfUnknownKey(token, in: view)
            {
                wantKeys(issuer)
            }
            return (verdict, freshness)
        }
    }
}
