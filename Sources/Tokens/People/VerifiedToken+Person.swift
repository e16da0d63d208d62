internal import JOSE
package import TrustStore

extension VerifiedToken {
    /// The longest address that mail can carry (RFC 5321, section 4.5.3.1).
    private static let personTextBytesMax: Int = 254

    /// The person who signs in with this ID token. Nil for any other token, such as that of a CI job or a pod.
    package func person(at now: Int64) -> PersonRecord? {
        guard foreign?.isForSignIn == true else { return nil }
        let name: String? = personText("name") ?? personText("preferred_username")
        let email: String? = personText("email")
        guard name != nil || email != nil else { return nil }
        // Cognito writes the value as a string, and Entra ID has a claim of its own.
        let isVerified: Bool = ["email_verified", "xms_edov"].contains { claims[$0] == true || claims[$0] == "true" }
        return PersonRecord(
            subject: subject, name: name, email: isVerified && email?.contains("@") == true ? email : nil,
            scopes: Array(scopes.names.prefix(StateLimits.scopesMax)), signedInAt: max(0, min(issuedAt ?? now, now)))
    }

    /// Nil unless the claim can be stored and shown as it is.
    private func personText(_ claim: String) -> String? {
        guard let text: String = claims[claim]?.stringValue, (1...Self.personTextBytesMax).contains(text.utf8.count)
        else { return nil }
        return text.unicodeScalars.contains { $0.properties.generalCategory == .control } ? nil : text
    }
}
