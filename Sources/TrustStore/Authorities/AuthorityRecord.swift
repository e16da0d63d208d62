import HashTreeCollections
package import Raft

/// How to treat certificates whose issuer's CRL is missing or past its `nextUpdate` time.
package enum OverduePolicy: String, Sendable, Hashable, CaseIterable, FieldValue {
    /// Reject them until a newer CRL is stored.
    case refuse
    /// Like `refuse`, but a delta CRL may be missing.
    case ignoreDelta = "ignore-delta"
    /// Check them against the last stored CRL.
    case warn

    package func isStricter(than other: OverduePolicy) -> Bool { self != other && (self == .refuse || other == .warn) }

    var featureLevel: Int64 { self == .ignoreDelta ? Feature.lastingRevocations.level : 1 }
}

/// A trusted client CA. Its validity period, constraints and key are in `certificate` and are checked on each use.
package struct AuthorityRecord: Sendable, Equatable {
    /// The certificate and the current settings. They have the same fields as the change that adds a CA.
    var authority = NewAuthority()
    package var createdAt: Int64 = 0
    package var createdBy = ""
    package var trace = IssuanceTrace()
    /// The index of the log entry that last stored the record.
    package var version = LogIndex.zero
    /// True if `overdue` also applies until the first CRL is stored. It is false for a CRL URL from before
    /// `ReplayRule.requiredRevocationLists`, so that an upgrade rejects no client.
    package var requiresList: Bool = false
    /// Set while the last fetch from `listURL` has failed.
    package var fetchFailure: RevocationListFetchFailure?
    /// Set while the last fetch of the delta CRL has failed.
    package var deltaFetchError: String?

    package var fingerprint: String { authority.fingerprint }
    package var certificate: [UInt8] { authority.certificate }
    package var type: TrustedCertificateType { authority.type }
    package var isRestricted: Bool { authority.isRestricted }
    package var projects: [String] { authority.projects }
    package var name: String { authority.name }
    package var summary: String { authority.summary }
    package var overdue: OverduePolicy { authority.overdue }
    /// The URL from which the leader fetches the CRL. Nil if the CRL is imported manually.
    package var listURL: String? { authority.listURL }
    /// The interval between CRL fetches. Nil means `listRefreshSecondsDefault`.
    package var listRefreshSeconds: Int64? { authority.listRefreshSeconds }
    package var succeedsCheckedKey: Bool { authority.succeedsCheckedKey }
    package var listServerAuthorities: [[UInt8]]? { authority.listServerAuthorities }

    package static let listRefreshSecondsDefault: Int64 = 3_600
    /// Ten seconds to a week.
    package static let listRefreshRange: ClosedRange<Int64> = 10...604_800
}

extension AuthorityRecord: TableRow {
    static let collection = StateCollection("authorities")
    static var table: WritableKeyPath<TrustState, TreeDictionary<String, AuthorityRecord>>? { \.authorities }
    var key: String { fingerprint }

    mutating func fields(_ visit: inout some FieldVisitor) {
        authority.fields(&visit)
        visit("created_at", &createdAt)
        visit("created_by", &createdBy)
        visit("trace", &trace, absent: IssuanceTrace())
        visit("version", &version)
        visit("requires_crl", &requiresList, absent: false)
        visit("crl_fetch_failure", &fetchFailure)
        visit("crl_delta_error", &deltaFetchError)
    }
}

extension Step {
    /// The value of `requiresList` for a CA whose CRL settings are chosen now.
    func requiresList(_ settings: NewAuthority) -> Bool {
        settings.succeedsCheckedKey || (settings.listURL != nil && state.follows(.requiredRevocationLists))
    }

    /// A log entry that an earlier version rejected for its URL must be rejected again when it is replayed.
    func checkIsSupported(listURL: String?) throws(CommandRefusal) {
        guard !state.follows(.secureRevocationListURLs), let listURL, RevocationListURL(listURL) != nil else { return }
        if let flaw: String = RevocationListURL.originalFlaw(in: listURL) { throw .invalid("crl_url", flaw) }
    }

    /// Returns the trusted CA with this fingerprint, or rejects the command.
    func authority(_ fingerprint: String) throws(CommandRefusal) -> AuthorityRecord {
        guard let record = state.authorities[fingerprint] else {
            throw CommandRefusal(.authorityUnknown, "Authority not found")
        }
        return record
    }
}
