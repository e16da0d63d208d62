internal import TrustStore

/// The `times` step: whether the token and its certificate are within their validity periods.
extension RuleWords {
    /// As seconds, this is the year 5138. A larger value is assumed to be in milliseconds.
    private static let secondsPlausibleMax: Int64 = 100_000_000_000

    mutating func tellTimes(_ fault: TokenFault?) {
        let now = walk.now
        let leeway = view.state.settings.nbfLeewaySeconds
        var detail = "now \(ExplainerWalk.instant(now))"
        if let notBeforeAt = token.notBeforeAt {
            detail += ", nbf \(ExplainerWalk.instant(notBeforeAt)) (leeway \(leeway) s)"
        }
        if let expiresAt = token.expiresAt { detail += ", exp \(ExplainerWalk.instant(expiresAt))" }
        if let validity = token.certificateValidity {
            detail +=
                ", certificate valid from \(ExplainerWalk.instant(validity.lowerBound)) to \(ExplainerWalk.instant(validity.upperBound))"
            if case .certificateNotValid? = fault {
                let hint =
                    now < validity.lowerBound
                    ? "the certificate is not valid yet" : "renew the certificate and trust the new one"
                return walk.fail(.times, .certificateExpired, detail, hint: hint)
            }
        }
        if token.method == .imported, token.expiresAt == nil {
            detail += ", no exp: valid until the token is revoked or its key is deleted"
        }
        tellTokenTimes(fault, detail: detail)
    }

    /// - Parameter detail: lists the times that were compared.
    private mutating func tellTokenTimes(_ fault: TokenFault?, detail: String) {
        let now = walk.now
        let leeway = view.state.settings.nbfLeewaySeconds
        let unitHint: String? = millisecondsHint
        switch fault {
        case nil: walk.pass(.times, detail, hint: unitHint)
        case .expired?:
            let expiresAt = token.expiresAt ?? 0
            let remedy: String? = token.isExpiryFinal ? nil : "`credence token edit` can extend the key"
            walk.fail(
                .times, .expired, "\(detail): expired \(now - expiresAt) s ago",
                hint: unitHint ?? slowClockHint(expiresAt) ?? remedy)
        case .datedAhead?:
            let allowance = IssuerClock.allowanceSeconds(in: view.state)
            walk.fail(
                .times, .notYetValid,
                "\(detail): iat is \((token.issuedAt ?? now) - now) s in the future, and at most \(allowance) s is allowed",
                hint: "correct the issuer's clock, or raise the setting nbf_leeway_seconds")
        // The only remaining fault of this check is that `nbf` is in the future.
        case let fault?:
            let ahead = (token.notBeforeAt ?? 0) - now
            fail(
                .times, fault, "\(detail): becomes valid in \(ahead - leeway) s",
                hint: unitHint
                    ?? "unless the token is intended for later use, the issuer's clock is \(ahead) s ahead of this member's clock"
            )
        }
    }

    private var millisecondsHint: String? {
        let times: [(claim: String, seconds: Int64?)] = [
            ("exp", token.expiresAt), ("nbf", token.notBeforeAt), ("iat", token.issuedAt),
        ]
        let implausible: [String] = times.filter { ($0.seconds ?? 0) > Self.secondsPlausibleMax }.map(\.claim)
        guard !implausible.isEmpty else { return nil }
        return "\(implausible.joined(separator: ", ")) looks like milliseconds; JWT times are seconds since 1970"
    }

    /// A hint if the token has expired by the cluster's time, but not yet by this member's own clock.
    private func slowClockHint(_ expiresAt: Int64) -> String? {
        guard !TokenRules.isExpired(expiresAt, at: walk.wallClock) else { return nil }
        return
            "this member's clock is about \(walk.now + TokenClock.stampToleranceSeconds - walk.wallClock) s behind the cluster's time; correct the clock"
    }
}
