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

    package init(_ answer: JSON, verifier: String? = nil) throws(SignInError) {
        /// Entra's v1 endpoint writes numbers as strings.
        func number(_ name: String) -> Int64? {
            answer[name]?.integerValue ?? answer[name]?.stringValue.flatMap { Int64($0) }
        }
        func text(_ name: String) throws(SignInError) -> String {
            guard let text = answer[name]?.stringValue, !text.isEmpty else { throw .unusableAnswer(lacking: name) }
            return text
        }
        self.verifier = verifier
        deviceCode = try text("device_code")
        userCode = try text("user_code")
        // Some providers use `verification_url`, Google's name from before the standard.
        verification = try answer["verification_uri"] == nil ? text("verification_url") : text("verification_uri")
        verificationComplete = answer["verification_uri_complete"]?.stringValue
        expiresInSeconds = min(
            max(number("expires_in") ?? Self.expiresInSecondsMax, 1), Self.expiresInSecondsMax)
        intervalSeconds = min(
            max(number("interval") ?? Self.intervalSecondsDefault, 1), Self.intervalSecondsMax)
    }

    package var form: [(name: String, value: String)] {
        var form: [(name: String, value: String)] = [
            ("grant_type", "urn:ietf:params:oauth:grant-type:device_code"), ("device_code", deviceCode),
        ]
        if let verifier { form.append(("code_verifier", verifier)) }
        return form
    }
}

/// The polling schedule of a device sign-in (RFC 8628 §3.5). The caller supplies the current time.
package struct DevicePoll: Equatable, Sendable {
    /// The delay before the next poll.
    package private(set) var intervalSeconds: Int64
    /// Unix seconds.
    private let endsAt: Int64

    private static let slowDownSeconds: Int64 = 5
    private static let intervalSecondsMax: Int64 = 120

    package init(_ grant: DeviceGrant, now: Int64) {
        intervalSeconds = grant.intervalSeconds
        endsAt = now + grant.expiresInSeconds
    }

    package func secondsLeft(now: Int64) -> Int64 { max(0, endsAt - now) }

    /// Returns if the device should poll again. Throws if further polling cannot succeed.
    package mutating func notYet(because error: SignInError, now: Int64) throws(SignInError) {
        switch error {
        case .refused("authorization_pending", _): break
        case .refused("slow_down", _): intervalSeconds += Self.slowDownSeconds
        case .refused("expired_token", _): throw .expired
        // The provider may only be overloaded, so poll less often.
        case .busy(_, let seconds?): intervalSeconds = max(intervalSeconds, min(seconds, Self.intervalSecondsMax))
        case _ where error.isTemporary: intervalSeconds = min(intervalSeconds * 2, Self.intervalSecondsMax)
        default: throw error
        }
        guard secondsLeft(now: now) > 0 else { throw .expired }
    }
}
