import Crypto
package import Intake
import JOSE
import Notation
import Tokens

extension JoinToken {
    package init(text: String) throws(StartError) {
        let found: (text: String, object: JSON)?
        do throws(PastedToken.Flaw) { found = try PastedToken.object(in: text) } catch { throw .joinTokenMalformed(reason: "\(error)") }
        guard let found, found.text.utf8.count <= Self.textBytesMax else {
            if PastedToken.isWhole(in: text), found == nil { throw .joinTokenMalformed(reason: "it is a bearer token, such as an admin token") }
            throw .joinTokenMalformed(reason: text.contains("eyJ") ? "it is truncated" : "the text does not contain a join token")
        }
        guard AddTokenText(found.text) == nil else {
            throw .joinTokenMalformed(reason: "it is an enrollment token, which is for `credence remote add`")
        }
        do throws(JSONFieldError) {
            var reader = try JSONObjectReader(found.object)
            let serverName = try reader.string("server_name", min: 1, max: 256)
            let fingerprint = try reader.string("fingerprint", min: 64, max: 64)
            let addresses = try reader.strings("addresses", max: Self.addressesMax, each: 300)
            let secret = try reader.string("secret", min: 64, max: 64)
            guard let expiresAt = RFC3339.seconds(try reader.string("expires_at", max: 64)) else {
                throw reader.error("expires_at", "must be an RFC 3339 time in UTC")
            }
            let isForVerifiers = try reader.optionalBool("verifier") ?? false
            guard !addresses.isEmpty else { throw reader.error("addresses", "must not be empty") }
            guard Hex.decode(secret) != nil else { throw reader.error("secret", "must be hexadecimal") }
            guard Hex.decode(fingerprint) != nil else { throw reader.error("fingerprint", "must be hexadecimal") }
            self.init(serverName: serverName, fingerprint: fingerprint, addresses: addresses, secret: secret, expiresAt: expiresAt, isForVerifiers: isForVerifiers,
                isEphemeral: try reader.optionalBool("ephemeral") ?? false)
        } catch {
            throw .joinTokenMalformed(reason: error.message)
        }
    }
}

/// What the cluster keeps of a join secret: enough to recognise it, nothing to redeem it with.
package enum JoinSecret {
    package static func hash(of secret: String) -> [UInt8] {
        TokenSecretHash.ofJoin(secret)
    }

    /// The token's id is a hash of the secret too. A member that repeats its join after the token
    /// was consumed still proves the secret by it: 122 bits of SHA-256 in the form of a UUID.
    package static func tokenID(of secret: String) -> String {
        UUIDText.hashed("credence join token id\0\(secret)")
    }
}
