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

    /// Handles a poll that returned no tokens, and lengthens the interval if the error calls for that. If it returns,
    /// the device should poll again. It throws if further polling cannot succeed.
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
