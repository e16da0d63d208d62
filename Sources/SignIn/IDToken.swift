package import JOSE
import Notation

/// Reads an ID token, in which a provider describes the user who signed in.
package enum IDToken {
    package static func claims(_ text: String) -> JSON? {
        let parts = text.split(separator: ".", omittingEmptySubsequences: false)
        return parts.count == 3 ? Base64URL.decode(String(parts[1])).flatMap { try? JSON(parsing: $0) } : nil
    }

    /// A readable name for the user. The subject is often only a number.
    package static func person(_ claims: JSONObject) -> String? {
        (claims["email"] ?? claims["preferred_username"])?.stringValue
    }

    package static func person(_ text: String) -> String? {
        if case .object(let claims)? = claims(text) { person(claims) } else { nil }
    }

    /// Checks that the token has this provider as its issuer and this client as an audience.
    package static func check(_ text: String, from provider: SignInProvider) throws(SignInError) {
        guard text.utf8.count(where: { $0 == UInt8(ascii: ".") }) != 4 else { throw .encryptedToken }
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
