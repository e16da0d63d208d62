internal import Notation

/// Where the leader fetches an authority's CRL: `http://HOST[:PORT][/PATH][?QUERY]`.
///
/// Not https: a CRL carries its issuer's signature, so its way here need not be secure (RFC 5280 §8), and there is no list of
/// CAs here by which an https server could be told from another.
package struct RevocationListURL: Sendable, Hashable {
    package static let bytesMax = 1_024
    private static let portDefault: UInt16 = 80

    /// As it was written.
    package let text: String
    /// Without brackets.
    package let host: String
    package let port: UInt16
    /// Path and query, as a request names them.
    package let target: String

    /// Nil for anything else; `flaw` says what is wrong with it.
    package init?(_ text: String) {
        guard Self.flaw(in: text) == nil, let parts = URLParts(text), let port = parts.port(default: Self.portDefault) else { return nil }
        self.text = text
        self.host = parts.host
        self.port = port
        self.target = parts.target
    }

    private static let scheme = "http://"

    /// The rule that a text breaks, to follow the name of a field; nil for a good one.
    package static func flaw(in text: String) -> String? {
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
