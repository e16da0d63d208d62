package import JOSE

/// Every check of one token in its order, for the operator whose token is refused. Holds nothing of
/// the token's signature, so it may be shown and logged.
package struct Explanation: Sendable, Equatable {
    package enum Check: String, Sendable, CaseIterable {
        case size, form, header, algorithm, key, signature, claims, issuer, times, revocation, role, binding, audience, scope, project, freshness

        /// `project` is added only if one is required, and `freshness` only by a member.
        static let ofEveryToken: [Check] = allCases.filter { $0 != .project && $0 != .freshness }
    }

    package enum Outcome: String, Sendable { case pass, fail, skipped }

    package struct Step: Sendable, Equatable {
        package let check: Check
        package let outcome: Outcome
        /// What was compared with what.
        package let detail: String
        /// The likely mistake and what to do, where one is recognised.
        package let hint: String?
        /// The stored record that the step found.
        var record: Record?
    }

    enum Record: Sendable, Equatable {
        case apiKey(id: String, isSecretReplaced: Bool)
        case revocation(id: String)
    }

    /// Nil for a token that is accepted; else the reason the verifier gives too: that of the first
    /// step that failed.
    package internal(set) var reason: RejectionReason?
    package internal(set) var steps: [Step] = []

    package var valid: Bool { reason == nil }

    package var json: JSON {
        var object: JSONObject = ["valid": .bool(valid)]
        if let reason { object["reason"] = .string(reason.rawValue) }
        object["steps"] = .array(steps.map(\.json))
        return .object(object)
    }
}

extension Explanation {
    /// Of a member that does not know the time: what depends on it is not said.
    package func judgedWithoutTime() -> Explanation {
        guard reason?.dependsOnTime ?? true else { return self }
        var judged = self
        judged.reason = .clockUnsure
        return judged
    }

    /// With the last check: whether the member that explains may vouch at all. As in the verdict, a
    /// stale member reports only a `FinalRejection`.
    ///
    /// - Parameter vouches: whether the member may vouch, which the policy `serve` lets it when it is not fresh.
    /// - Parameter ageMilliseconds: since the member's state was provably current; nil when it never was.
    package func judged(byMemberFresh isFresh: Bool, vouching vouches: Bool, ageMilliseconds: Int64?, isRejectionFinal: Bool) -> Explanation {
        var judged = self
        let age = ageMilliseconds.map { "last confirmed to be up to date \($0) ms ago" } ?? "never confirmed to be up to date since the member started"
        judged.steps.append(
            Step(
                check: .freshness, outcome: vouches ? .pass : .fail, detail: "this member's state was \(age)",
                hint: isFresh ? nil : vouches
                    ? "the state is stale, but staleness_policy is serve, so this member still responds and adds a warning"
                    : "use another member; this one cannot reach the leader or has just started"))
        guard reason?.isOfMember != true else { return judged }
        if reason == nil ? !vouches : !isFresh && !isRejectionFinal { judged.reason = .memberStale }
        return judged
    }
}

extension Explanation.Step {
    package var json: JSON {
        var object: JSONObject = [
            "check": .string(check.rawValue), "outcome": .string(outcome.rawValue), "detail": .string(detail),
        ]
        if let hint { object["hint"] = .string(hint) }
        switch record {
        case .apiKey(let id, let isSecretReplaced)?:
            object["token_id"] = .string(id)
            object["secret_replaced"] = .bool(isSecretReplaced)
        case .revocation(let id)?: object["revocation_id"] = .string(id)
        case nil: break
        }
        return .object(object)
    }
}
