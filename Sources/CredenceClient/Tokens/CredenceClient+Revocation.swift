import HTTPTypes

#if canImport(FoundationEssentials)
    public import FoundationEssentials
#else
    public import Foundation
#endif

extension CredenceClient {
    /// What to revoke. Its description does not contain a token.
    public struct RevocationTarget: Sendable {
        /// The name of the request field that carries `value`.
        fileprivate let field: String
        fileprivate let value: Secret
        fileprivate var expiresAt: Date?

        /// One token or API key.
        public static func token(_ token: String) -> RevocationTarget {
            RevocationTarget(field: "token", value: Secret(token))
        }

        /// One token or API key, by its ID.
        ///
        /// - Parameters:
        ///   - id: The token's ID.
        ///   - expiresAt: The token's expiry, which must be in the future. Without it, the cluster keeps the revocation
        ///     of a token that is not stored permanently.
        public static func tokenID(_ id: String, expiresAt: Date? = nil) -> RevocationTarget {
            RevocationTarget(field: "token_id", value: Secret(id), expiresAt: expiresAt)
        }

        /// All tokens of a subject that have been issued so far.
        public static func subject(_ subject: String) -> RevocationTarget {
            RevocationTarget(field: "subject", value: Secret(subject))
        }

        /// A client certificate and its tokens.
        public static func certificate(fingerprint: String) -> RevocationTarget {
            RevocationTarget(field: "certificate", value: Secret(fingerprint))
        }
    }

    /// How long a revocation waits before it returns.
    public struct RevocationWait: Sendable, Hashable {
        fileprivate let name: String

        /// Waits until the revocation is durable. A partitioned member can accept the token until it becomes stale.
        public static let committed = RevocationWait(name: "committed")

        /// Waits until no member accepts the token. If a member is unreachable, this takes as long as the cluster's
        /// staleness bound, which is 5 seconds by default.
        public static let everywhere = RevocationWait(name: "everywhere")
    }

    /// A committed revocation.
    public struct Revocation: Sendable, Hashable, Identifiable {
        /// The revocation's ID.
        public let id: String

        /// Creates a revocation, for example in an application's own test double.
        public init(id: String) { self.id = id }
    }

    /// The default staleness bound with a margin. A longer bound is covered by the doubling of the attempt timeout.
    static let everywhereWait: Duration = .seconds(6)

    /// Revokes a token, a subject or a certificate. Later verifications by this client see the revocation.
    ///
    /// - Parameters:
    ///   - target: What to revoke.
    ///   - reason: A note for the audit log.
    ///   - wait: When to return.
    /// - Throws: ``CredenceError`` with the code ``CredenceError/Code/notEffectiveEverywhere`` if `wait` is
    ///   ``RevocationWait/everywhere`` and a member may still accept the token. The revocation is committed then.
    @discardableResult
    public func revoke(
        _ target: RevocationTarget, reason: String? = nil, wait: RevocationWait = .committed
    ) async throws -> Revocation {
        var request = MemberRequest(.change, .post, "/1.0/revocations")
        try request.setBody([
            target.field: .string(target.value.value), "expires_at": target.expiresAt.map(Self.unixTime),
            "reason": reason.map(JSONValue.string), "wait": .string(wait.name),
        ])
        if target.field == "token" { request.secrets.append(target.value) }
        if wait == .everywhere { request.expectedWait = Self.everywhereWait }
        let body: RevocationBody = try await api.send(request) { try $0.metadata(RevocationBody.self) }
        if wait == .everywhere, !body.effectiveEverywhere {
            throw CredenceError(
                .notEffectiveEverywhere,
                "revocation \(body.id) is committed, but a member may not enforce it yet; check credence cluster status"
            )
        }
        return Revocation(id: body.id)
    }

    /// Rounds up, so that the revocation outlives the token. The member rejects a date that is out of range.
    private static func unixTime(_ date: Date) -> JSONValue {
        .integer(Int64(exactly: date.timeIntervalSince1970.rounded(.up)) ?? .max)
    }
}

private struct RevocationBody: Decodable {
    let id: String
    let effectiveEverywhere: Bool
}
