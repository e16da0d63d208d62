import Bodies
import JOSE
import Tokens

/// The claims that a service asks `/auth/verify` or introspection to return.
struct RequestedClaims: Sendable {
    /// The claims that members enforce on every token, regardless of who signed it.
    private static let enforced: Set<String> = ["exp", "nbf"]

    private let names: [String]

    /// Returns nil if the request does not ask for claims.
    ///
    /// - Parameter text: claim names, separated by spaces.
    init?(_ text: String?) throws(Problem) {
        guard let text else { return nil }
        names = text.utf8.split(separator: UInt8(ascii: " ")).map { String(decoding: $0, as: UTF8.self) }
        guard (1...RequestLimits.claimsMax).contains(names.count) else {
            throw .badRequest("claims must list 1 to \(RequestLimits.claimsMax) claim names, separated by spaces")
        }
    }

    /// The requested claims that the token has.
    ///
    /// The holder of a client certificate or of a Filecoin node's secret signs their own tokens, and can put any claim
    /// in them. A service must not mistake such a claim for one that the cluster or a trusted issuer asserted.
    func values(in token: VerifiedToken) -> JSON {
        let isSelfSigned: Bool =
            switch token.method {
            case .cluster, .issuer: false
            case .certificate, .imported: true
            }
        var values = JSONObject()
        for name in names where !isSelfSigned || Self.enforced.contains(name) {
            values[name] = token.claims[name]
        }
        return .object(values)
    }
}
