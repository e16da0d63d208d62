import JOSE

/// Checks the cluster's time and the members' clocks.
extension Diagnosis {
    static let skewWarningMilliseconds: Int64 = 500
    static let skewFailureMilliseconds: Int64 = 5_000
    private static let logAheadMilliseconds: Int64 = 60_000

    /// Members that run 0.1.0 do not report `log_ahead_ms`.
    func time(_ status: JSON) -> [Finding] {
        guard let ahead = status["log_ahead_ms"] else { return [] }
        if ahead == .null, !Self.reachesMajority(status) {
            return [
                Finding(
                    check: "cluster's time", outcome: .failure,
                    detail: "this member cannot determine the time until it reaches a majority of the voters",
                    advice: "start the offline voters, or check DNS and the network between them and this member",
                    alarm: "a-member-is-silent")
            ]
        }
        guard let ahead = ahead.integerValue else {
            return [
                Finding(
                    check: "cluster's time", outcome: .failure,
                    detail:
                        "this member cannot determine the time: the clocks of most voters have just jumped, or differ too much",
                    advice:
                        "synchronize the clocks of all members (timedatectl set-ntp true); the check passes ten seconds after a majority agrees",
                    alarm: "the-time-is-not-known")
            ]
        }
        guard ahead >= Self.logAheadMilliseconds else { return [] }
        return [
            Finding(
                check: "log's time", outcome: .failure,
                detail: "\(Self.span(ahead)) ahead: changes were timestamped in the future because clocks were wrong",
                advice: "correct the clocks, then run credence cluster set-time", alarm: "the-log-is-dated-ahead")
        ]
    }

    func clock(_ entry: JSON, _ name: String) -> Finding {
        let check = "clock of \(name)"
        if let error = entry["clock_error_ms"]?.integerValue {
            let detail = "\(Self.span(error)) \(error < 0 ? "behind" : "ahead of") the cluster's time"
            guard error.magnitude >= UInt64(Self.skewWarningMilliseconds) else {
                return Finding(check: check, outcome: .good, detail: detail)
            }
            return Finding(
                check: check, outcome: error.magnitude >= UInt64(Self.skewFailureMilliseconds) ? .failure : .warning,
                detail: detail,
                advice: "run timedatectl set-ntp true on that machine")
        }
        guard let skew = entry["clock_skew_ms"]?.integerValue else {
            return Finding(check: check, outcome: .skipped, detail: "the member has not reported its time yet")
        }
        let size = skew.magnitude
        let detail = "\(size) ms \(skew < 0 ? "behind" : "ahead of") this member"
        let advice =
            "enable NTP on both machines (timedatectl set-ntp true); each member checks token times against its own clock"
        if size >= UInt64(Self.skewFailureMilliseconds) {
            return Finding(check: check, outcome: .failure, detail: detail, advice: advice)
        }
        if size >= UInt64(Self.skewWarningMilliseconds) {
            return Finding(check: check, outcome: .warning, detail: detail, advice: advice)
        }
        return Finding(check: check, outcome: .good, detail: detail)
    }
}
