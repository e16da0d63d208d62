internal import Notation

/// The name and the key of a CA. A renewed or cross-signed certificate has the same identity, and a new key has another.
package struct AuthorityIdentity: Sendable, Hashable {
    /// Stands for a CA of which nothing is known.
    package static let unknown: AuthorityIdentity = AuthorityIdentity("")

    /// The stored form: `Certificate.issuerName`, a colon, and the SHA-256 of the public key.
    package let text: String

    package init(_ text: String) { self.text = text }

    /// As in `Certificate.issuerName`.
    package var name: String { String(text.prefix { $0 != ":" }) }

    /// Whether the other CA has the same name and another key.
    package func isNamesake(of other: AuthorityIdentity) -> Bool { self != other && name == other.name }
}

extension Certificate {
    /// The CA that issues with this certificate.
    package var issuerIdentity: AuthorityIdentity {
        if issuerName.isEmpty { return .unknown }
        return AuthorityIdentity("\(issuerName):\(Hex.encode(SHA256.hash(subjectPublicKeyInfo)))")
    }
}
