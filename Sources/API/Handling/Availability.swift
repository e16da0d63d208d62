import Bodies
import HTTPTypes

/// The special conditions under which an endpoint is still served.
struct Availability: OptionSet, Sendable {
    let rawValue: UInt8

    /// On the plain HTTP loopback listener, and therefore on every verifier.
    static let inPlaintext = Availability(rawValue: 1 << 0)
    /// Before the member has replicated the log up to its own join. Until then its state is empty or outdated, so a
    /// list or a "not found" would be wrong. The endpoint must describe only the member, or report `member_stale` itself.
    static let whileJoining = Availability(rawValue: 1 << 1)
    /// To callers that a stale member last knew as authorized. Operators need these endpoints most during an outage.
    static let whenStale = Availability(rawValue: 1 << 2)
    /// On every listener of a verifier, which has no TLS port.
    static let onVerifier = Availability(rawValue: 1 << 3)
    /// On the Unix socket of a verifier.
    static let onVerifierSocket = Availability(rawValue: 1 << 4)

    /// Whether a verifier serves the endpoint on its plain HTTP listener (`inPlaintext`), or else on its Unix socket.
    func includesVerifier(inPlaintext: Bool) -> Bool {
        !isDisjoint(with: inPlaintext ? [.inPlaintext, .onVerifier] : [.inPlaintext, .onVerifier, .onVerifierSocket])
    }
}

extension Problem {
    static let stillJoining = Problem.unavailable(
        .memberStale,
        "this member is still joining and has not received the cluster's state; retry, or use another member"
    )

    static let onlyVerifies = Problem(
        .misdirectedRequest,
        "verifier: this member only verifies tokens; send this request to a member that is not a verifier (see `credence cluster list`)"
    )
}
