package import Crypto
package import HTTP
package import Intake

/// Why an issuer's keys could not be fetched. The descriptions are shown to users and contain no secrets.
package enum IssuerFetchError: Error, Equatable, Sendable {
    case malformedURL(field: String, WebURLFlaw)
    case unusableAuthorities(CryptoError)
    /// The string is the requested URL.
    case server(String, WebClientError)
    case noDocument(String)
    /// The discovery document names a different `iss`.
    case otherIssuer(String?, location: String)
    case noKeysURL(String)
    case keys(String, PublicKeyFile.Flaw)
    /// The outbound pool is full, or its thread cannot start.
    case noThread
}

extension IssuerFetchError: CustomStringConvertible {
    package var description: String {
        switch self {
        case .malformedURL(let field, let flaw): "field \"\(field)\" \(flaw)"
        case .unusableAuthorities(let error): "the CA certificates cannot be used: \(error)"
        case .server(let url, .certificate(.unknownAuthority)):
            "\(url): the server's certificate is not issued by a trusted CA; pass the CA certificate with --issuer-ca"
        case .server(let url, let error): "\(url): \(error)"
        case .noDocument(let url): "\(url): the response is not an OpenID Connect discovery document"
        case .otherIssuer(let name?, let url) where name.contains("{tenantid}"):
            "the discovery document at \(url) serves many tenants; use the issuer URL with your tenant's ID"
        case .otherIssuer(let name?, let url):
            "the discovery document at \(url) names the issuer \"\(Self.visible(name))\"; use exactly that value as the issuer, because it is the iss of its tokens. If the document is not below that value, also pass its URL with --discovery-url"
        case .otherIssuer(nil, let url): "\(url): the discovery document has no issuer"
        case .noKeysURL(let url): "\(url): the discovery document has no jwks_uri"
        case .keys(let url, let flaw): "\(url): \(flaw)"
        case .noThread: "this member has no capacity for another fetch; try again"
        }
    }

    private static let nameLengthMax = 200

    /// Shortens a name from a remote document, and keeps only printable ASCII characters other than the space.
    private static func visible(_ name: String) -> String {
        let printable = name.unicodeScalars.filter { $0.value > 0x20 && $0.value < 0x7F }
        return String(String.UnicodeScalarView(printable.prefix(nameLengthMax)))
    }
}
