import JOSE
import Notation

/// An add token as a client of Incus builds it from the operation: base64 of JSON. Only the secret decides; the rest tells
/// the client where to go.
package struct AddTokenText {
    /// The name of the entry that the token creates.
    package let name: String
    package let secret: String
    /// As it was made.
    package let text: String
    /// SHA-256 of the certificate that the members show, lower hexadecimal.
    package let fingerprint: String
    /// SHA-256 of the cluster CA. Only a cluster with an operator's certificate includes it.
    package let authority: String?
    /// `HOST:PORT`.
    package let addresses: [String]

    /// Assembles a token as a client of Incus does. A token that does not expire has Go's zero time as its expiry.
    package static func text(
        name: String, fingerprint: String, authority: String?, addresses: [String], secret: String, expiresAt: Int64?
    ) -> String {
        var token: JSONObject = [
            "client_name": .string(name), "fingerprint": .string(fingerprint), "addresses": .strings(addresses),
            "secret": .string(secret), "expires_at": .string(expiresAt.map(RFC3339.text) ?? "0001-01-01T00:00:00Z"),
        ]
        token["authority"] = authority.map(JSON.string)
        return Base64.encode(JSON.object(token).encoded())
    }

    /// Of whoever runs this, with whatever was copied along. Nil for anything else.
    package init?(_ text: String) {
        guard let found = try? PastedToken.object(in: text) else { return nil }
        self.init(found)
    }

    /// Of anybody.
    package init?(sent text: String) {
        guard let found = PastedToken.object(sent: text) else { return nil }
        self.init(found)
    }

    /// The order of members, spaces and further members do not matter.
    private init?(_ found: (text: String, object: JSON)) {
        let (text, json) = found
        guard var reader = try? JSONObjectReader(json),
            let name = try? reader.string("client_name", min: 1), !name.isEmpty,
            let fingerprint = try? reader.string("fingerprint", min: 1), !fingerprint.isEmpty,
            let addresses = try? reader.strings("addresses"), !addresses.isEmpty,
            let secret = try? reader.string("secret", min: 1)
        else { return nil }
        self.name = name
        self.secret = secret
        self.text = text
        self.fingerprint = FingerprintText.whole(fingerprint) ?? fingerprint
        authority = json["authority"]?.stringValue.flatMap(FingerprintText.whole)
        self.addresses = addresses
    }
}
