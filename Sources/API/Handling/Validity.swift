import Cluster
import EventLoop
import HTTP
import HTTPTypes
import Tokens

/// The period for which a caller may rely on an acceptance. It is sent as the header `Credence-Valid-For`.
struct Validity {
    let milliseconds: Int64
    /// The cluster's time at the start of the period, in Unix milliseconds.
    let start: Int64

    init(
        of token: VerifiedToken, _ freshness: Freshness, in view: MemberView, time: ClusterTime,
        judgedAt: MonotonicInstant
    ) {
        self.init(expiresAt: token.validUntil, freshness, in: view, time: time, judgedAt: judgedAt)
    }

    init(expiresAt: Int64?, _ freshness: Freshness, in view: MemberView, time: ClusterTime, judgedAt: MonotonicInstant)
    {
        let now: Int64? = time.milliseconds(at: judgedAt)
        milliseconds = view.freshnessRule.validMilliseconds(freshness, expiresAt: expiresAt, nowMilliseconds: now)
        start = now ?? time.roughSeconds * 1_000
    }

    /// The end of the period in Unix seconds, rounded down.
    var endsAt: Int64 { (start + milliseconds) / 1_000 }

    func appendField(to bytes: inout [UInt8]) {
        bytes.append(literal: "Credence-Valid-For: ")
        bytes.append(decimal: UInt64(clamping: milliseconds))
        bytes.append(literal: "\r\n")
    }
}

extension Exchange {
    /// The validity of a token that this request's view has just accepted.
    func validity(of token: VerifiedToken) -> Validity {
        let now: MonotonicInstant = .now()
        return Validity(of: token, member.freshness(of: view), in: view, time: member.time, judgedAt: now)
    }
}

extension Answer {
    func valid(for validity: Validity) -> Answer { with(.credenceValidFor, String(validity.milliseconds)) }
}

extension HTTPField.Name {
    static let credenceValidFor = Self("Credence-Valid-For")!
}
