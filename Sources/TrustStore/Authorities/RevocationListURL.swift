internal import Notation

/// Where the leader fetches a CRL: `http://HOST[:PORT][/PATH][?QUERY]`, or the same with `https`.
///
/// Plain HTTP is allowed for any host, because a CRL is signed by its issuer (RFC 5280 §8).
package struct RevocationListURL: Sendable, Hashable {
    package static let bytesMax = 1_024
    private static let portDefault: UInt16 = 80
    private static let scheme = "http://"
    private static let secureScheme: String = "https://"

    /// The URL with its spaces percent-encoded. AD CS puts the CA's name into its URLs.
    package let text: String

    /// Nil for anything else; `flaw` says what is wrong with it.
    package init?(_ text: String) {
        guard Self.flaw(in: text) == nil else { return nil }
        self.text = Self.encodingSpaces(text)
    }

    /// The rule that a text breaks, to follow the name of a field; nil for a good one.
    package static func flaw(in text: String) -> String? {
        guard text.utf8.count <= bytesMax else { return originalFlaw(in: text) }
        if text.lowercased().hasPrefix("ldap") {
            return "must not use LDAP; configure the CA to publish its CRL over HTTP too, or import the CRL as a file"
        }
        guard let prefix: String = [scheme, secureScheme].first(where: text.hasPrefix) else {
            return "must begin with http:// or https://"
        }
        if URLParts(text)?.authority.contains("@") == true { return "must not contain a user name or a password" }
        if text.hasSuffix(" ") { return "must not end with a space" }
        return originalFlaw(in: scheme + encodingSpaces(String(text.dropFirst(prefix.count))))
    }

    private static func encodingSpaces(_ text: String) -> String { text.replacing(" ", with: "%20") }

    /// The rules before `ReplayRule.secureRevocationListURLs`. Refusals are replicated, so these texts cannot change.
    static func originalFlaw(in text: String) -> String? {
        guard text.utf8.count <= bytesMax else { return "must be at most \(bytesMax) bytes long" }
        guard !text.lowercased().hasPrefix("https://") else {
            return "must begin with http://, not https://: a CRL carries its issuer's signature, so its way here need not be secure "
                + "(RFC 5280, section 8), and there is no list of CAs here to tell an https server by"
        }
        guard text.hasPrefix(scheme), let parts = URLParts(text) else { return "must begin with http://" }
        let address = parts.hasPort ? String(parts.authority) : "\(parts.authority):\(portDefault)"
        guard MemberAddress.isValid(address), !parts.authority.contains("%") else {
            return "must name a host, and a port if it is not \(portDefault), behind http://"
        }
        guard parts.hasValidTarget else {
            return "must have a path and a query of visible ASCII, without a fragment, percent-encoded"
        }
        return nil
    }
}
