package import JOSE
import Notation

/// Reads an ID token, in which a provider describes the user who signed in.
package enum IDToken {
    /// Returns the payload without verifying the signature, or nil if the text is not a JWS with a JSON payload.
    package static func claims(_ text: String) -> JSON? {
        let parts = text.split(separator: ".", omittingEmptySubsequences: false)
        guard parts.count == 3, let payload = Base64URL.decode(String(parts[1])) else { return nil }
        return try? JSON(parsing: payload)
    }

    /// A readable name for the user. The subject is often only a number.
    package static func person(_ claims: JSONObject) -> String? {
        (claims["email"] ?? claims["preferred_username"])?.stringValue
    }

    package static func person(_ text: String) -> String? {
        guard case .object(let claims)? = claims(text) else { return nil }
        return person(claims)
    }

    /// Checks that the token has this provider as its issuer and this client as an audience.
    package static func check(_ text: String, from provider: SignInProvider) throws(SignInError) {
        // A JWE has five parts (RFC 7516 §7.1).
        let isEncrypted = text.utf8.count(where: { $0 == UInt8(ascii: ".") }) == 4
        guard !isEncrypted else { throw .encryptedToken }
        guard let claims = claims(text) else { throw .unusableAnswer(lacking: "id_token") }
        guard claims["iss"]?.stringValue?.hasSameBytes(as: provider.issuer) == true else {
            throw .wrongToken(claim: "iss")
        }
        let audience = claims["aud"]?.arrayValue ?? [claims["aud"] ?? .null]
        guard audience.contains(where: { $0.stringValue?.hasSameBytes(as: provider.clientID) == true }) else {
            throw .wrongToken(claim: "aud")
        }
    }
}
