import EventLoop
import HTTP
import Logging
import Synchronization

/// Counts failed TLS handshakes by cause, and logs each cause at most once per `logInterval`. All request loops share one instance.
final class HandshakeFailures: Sendable {
    static let logInterval: Duration = .seconds(60)

    private struct Tally {
        var count: UInt64 = 0
        var loggedAt: MonotonicInstant?
    }

    private let tallies = Mutex<[HandshakeFailure.Cause: Tally]>([:])

    /// Every cause, including those with a count of zero.
    var counts: [(cause: String, count: UInt64)] {
        let tallies = tallies.withLock { $0 }
        return HandshakeFailure.Cause.allCases.map { ($0.rawValue, tallies[$0]?.count ?? 0) }
    }

    func record(_ failure: HandshakeFailure, at now: MonotonicInstant, logger: Logger) {
        guard let total = count(failure.cause, at: now) else { return }
        var metadata: Logger.Metadata = ["cause": "\(failure.cause.rawValue)", "total": "\(total)"]
        metadata["peer"] = failure.client.map { "\($0)" }
        metadata["detail"] = failure.detail.map { "\($0)" }
        metadata["advice"] = Self.advice(failure.cause).map { "\($0)" }
        logger.info("a TLS handshake failed", metadata: metadata)
    }

    /// Counts one failure. Returns the new total if this failure is to be logged.
    func count(_ cause: HandshakeFailure.Cause, at now: MonotonicInstant) -> UInt64? {
        tallies.withLock { tallies in
            var tally = tallies[cause] ?? Tally()
            defer { tallies[cause] = tally }
            tally.count += 1
            if let last = tally.loggedAt, now - last < Self.logInterval { return nil }
            tally.loggedAt = now
            return tally.count
        }
    }

    private static func advice(_ cause: HandshakeFailure.Cause) -> String? {
        switch cause {
        case .protocolVersion: "enable TLS 1.3 in the client, or allow TLS 1.2 with --tls-min-version 1.2"
        case .applicationProtocol: "configure the client to use HTTP/1.1"
        case .serverCertificate: "the client does not trust the server certificate"
        case .clientCertificate: "the client certificate has an unsupported or insecure key"
        case .notTLS: "configure the client to use https://"
        case .untrustedProxy: "the PROXY protocol is accepted only from addresses in --trusted-proxy"
        case .overloaded:
            "clients open connections faster than this member can serve them; let them keep connections open, or add cores"
        case .invalidProxyHeader, .timeout, .closed, .other: nil
        }
    }
}
