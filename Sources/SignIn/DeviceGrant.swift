import HTTP
package import JOSE

/// A provider's device authorization response (RFC 8628 §3.2).
package struct DeviceGrant: Equatable, Sendable {
    /// Known only to the device, and not shown to the user.
    let deviceCode: String
    /// The PKCE verifier, if the request had a challenge.
    private let verifier: String?
    /// The code that the user enters at the `verification` URL.
    package let userCode: String
    package let verification: String
    /// The verification URL with the user code included.
    package let verificationComplete: String?
    package let expiresInSeconds: Int64
    package let intervalSeconds: Int64

    /// Bounds the wait, so that an abandoned sign-in does not poll forever.
    private static let expiresInSecondsMax: Int64 = 3_600
    private static let intervalSecondsDefault: Int64 = 5
    private static let intervalSecondsMax: Int64 = 60

    package init(_ response: JSON, verifier: String? = nil) throws(SignInError) {
        /// Entra's v1 endpoint writes numbers as strings.
        func number(_ name: String) -> Int64? {
            response[name]?.integerValue ?? response[name]?.stringValue.flatMap { Int64($0) }
        }
        func text(_ name: String) throws(SignInError) -> String {
            guard let text = response[name]?.stringValue, !text.isEmpty else { throw .unusableAnswer(lacking: name) }
            return text
        }
        self.verifier = verifier
        deviceCode = try text("device_code")
        userCode = try text("user_code")
        // Some providers use `verification_url`, Google's name from before the standard.
        let verificationField = response["verification_uri"] == nil ? "verification_url" : "verification_uri"
        verification = try text(verificationField)
        verificationComplete = response["verification_uri_complete"]?.stringValue
        let lifetime = number("expires_in") ?? Self.expiresInSecondsMax
        expiresInSeconds = min(max(lifetime, 1), Self.expiresInSecondsMax)
        let interval = number("interval") ?? Self.intervalSecondsDefault
        intervalSeconds = min(max(interval, 1), Self.intervalSecondsMax)
    }

    /// The form with which the device polls the token endpoint.
    package var form: [(name: String, value: String)] {
        var form: [(name: String, value: String)] = [
            ("grant_type", "urn:ietf:params:oauth:grant-type:device_code"), ("device_code", deviceCode),
        ]
        if let verifier { form.append(("code_verifier", verifier)) }
        return form
    }
}
