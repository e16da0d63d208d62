package import JOSE

/// The result of each check on a client certificate, in order. It helps an operator find out why a client is rejected.
package struct CertificateExplanation: Sendable, Equatable {
    /// `list` is the lookup in the trust store, and `authority` is the chain to a trusted CA. `rights` reports what an
    /// accepted certificate may do.
    package enum Check: String, Sendable, CaseIterable {
        case list, authority, validity, revocation, crl, rights, freshness
    }

    package struct Step: Sendable, Equatable {
        package let check: Check
        package let outcome: Explanation.Outcome
        /// The values that were compared.
        package let detail: String
        /// The likely mistake and how to fix it, if one is recognized.
        package let hint: String?

        fileprivate var json: JSON {
            var object: JSONObject = [
                "check": .string(check.rawValue), "outcome": .string(outcome.rawValue), "detail": .string(detail),
            ]
            object["hint"] = hint.map(JSON.string)
            return .object(object)
        }
    }

    /// The verifier's reason for rejection. Nil if the certificate is accepted.
    package internal(set) var reason: RejectionReason?
    package internal(set) var steps: [Step] = []

    package var json: JSON {
        var object: JSONObject = ["valid": .bool(reason == nil)]
        if let reason { object["reason"] = .string(reason.rawValue) }
        object["steps"] = .array(steps.map(\.json))
        return .object(object)
    }

    /// Appends the last check: whether this member's state is fresh enough to accept any client.
    ///
    /// - Parameter isRejectionFinal: Whether no later state of the cluster accepts the certificate. A stale member then
    ///   keeps the reason, and does not replace it with `member_stale`.
    package func judged(byMemberFresh isFresh: Bool, ageMilliseconds: Int64?, isRejectionFinal: Bool)
        -> CertificateExplanation
    {
        var judged = self
        let age =
            ageMilliseconds.map { "last confirmed to be up to date \($0) ms ago" }
            ?? "never confirmed to be up to date since the member started"
        judged.steps.append(
            Step(
                check: .freshness, outcome: isFresh ? .pass : .fail, detail: "this member's state was \(age)",
                hint: isFresh ? nil : "use another member; this one cannot reach the leader or has just started"))
        let keepsRejection = reason != nil && isRejectionFinal
        if !isFresh, !keepsRejection { judged.reason = .memberStale }
        return judged
    }
}
