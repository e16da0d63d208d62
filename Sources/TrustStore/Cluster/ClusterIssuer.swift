import HashTreeCollections
import JOSE

/// A previous issuer URL of the cluster.
package struct FormerIssuerRecord: Sendable, Equatable, Record {
    package var issuer = ""
    /// The time by which every token with this issuer URL has expired.
    package var goodUntil: Int64 = 0

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("issuer", &issuer)
        visit("good_until", &goodUntil)
    }
}

/// Rules for the cluster's issuer URL, at which clients reach the cluster and fetch its discovery documents.
enum ClusterIssuer {
    private static let scheme = "https://"

    static func isValid(_ text: String) -> Bool {
        guard text.hasPrefix(scheme) else { return false }
        let authority = text.dropFirst(scheme.count)
        guard !authority.contains("%") else { return false }
        let isIPv6: Bool = authority.hasPrefix("[")
        let hasPort: Bool = isIPv6 ? !authority.hasSuffix("]") : authority.contains(":")
        // `MemberAddress` requires a port.
        return MemberAddress.isValid(hasPort ? String(authority) : "\(authority):443")
    }

    /// Checks the new issuer URL and sets it in `cluster`, which the caller stores. Tokens with the previous issuer URL
    /// remain valid until they expire.
    static func rename(_ cluster: inout ClusterRecord, to issuer: String, _ step: Step) throws(CommandRefusal) {
        try ClusterSetting.issuer.bounds.check(.string(issuer), "settings.issuer", in: cluster.settings)
        // The bounds accept an empty string, because `ClusterSettings` uses it as a placeholder for the issuer.
        guard !issuer.isEmpty else { throw .invalid("settings.issuer", "must be \(ClusterSetting.issuer.bounds.text)") }
        guard issuer != cluster.issuer else { return }
        if let other = step.state.issuer(of: issuer) {
            throw .invalid(
                "settings.issuer", "must not be that of the issuer \"\(other.name)\", whose tokens are good here")
        }
        let now = step.now
        cluster.formerIssuers.removeAll { $0.issuer == issuer || $0.goodUntil <= now }
        guard cluster.formerIssuers.count < StateLimits.formerIssuersMax else {
            throw CommandRefusal(
                .limitReached,
                "tokens of \(StateLimits.formerIssuersMax) former issuers may be good yet, which is the most there can be"
            )
        }
        // A key may have signed tokens while the setting allowed a longer lifetime than it does now.
        let keySecondsMax: Int64 = step.state.signingKeys.values.map(\.tokenSecondsMax).max() ?? 0
        let lastExpiry: Int64 = now + max(keySecondsMax, cluster.settings.tokenSecondsMax)
        cluster.formerIssuers.append(FormerIssuerRecord(issuer: cluster.issuer, goodUntil: lastExpiry))
        if cluster.foundingIssuer == nil { cluster.foundingIssuer = cluster.issuer }
        cluster.issuer = issuer
    }
}
