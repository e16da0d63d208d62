import JOSE

/// Checks the cluster's time and the members' clocks.
extension Diagnosis {
    private static let skewWarningMilliseconds: UInt64 = 500
    private static let skewFailureMilliseconds: UInt64 = 5_000
    private static let logAheadFailureMilliseconds: Int64 = 60_000

    /// Returns a failure if the member does not know the time, or if the log is timestamped in the future.
    func clusterTime(_ status: JSON) -> Finding? {
        // The field is null while the member does not know the time.
        guard let logAhead = status["log_ahead_ms"] else { return nil }
        if logAhead == .null, !Self.reachesMajority(status) {
            return Finding(
                check: "cluster's time", outcome: .failure,
                detail: "this member cannot determine the time until it reaches a majority of the voters",
                advice: "start the offline voters, or check DNS and the network between them and this member",
                alarm: "a-member-is-silent")
        }
        guard let milliseconds = logAhead.integerValue else {
            return Finding(
                check: "cluster's time", outcome: .failure,
                detail:
                    "this member cannot determine the time: the clocks of most voters have just jumped, or differ too much",
                advice:
                    "synchronize the clocks of all members (timedatectl set-ntp true); the check passes ten seconds after a majority agrees",
                alarm: "the-time-is-not-known")
        }
        guard milliseconds >= Self.logAheadFailureMilliseconds else { return nil }
        let duration = Self.durationText(milliseconds: milliseconds)
        return Finding(
            check: "log's time", outcome: .failure,
            detail: "\(duration) ahead: changes were timestamped in the future because clocks were wrong",
            advice: "correct the clocks, then run `credence cluster set-time`", alarm: "the-log-is-dated-ahead")
    }

    /// Compares a member's clock with the cluster's time. If the status lacks that difference, it compares the clock
    /// with that of the responding member.
    func clock(of member: ListedMember, name: String) -> Finding {
        let check = "clock of \(name)"
        if let error = member.json["clock_error_ms"]?.integerValue {
            return clockFinding(
                check, offsetMilliseconds: error,
                detail: "\(Self.durationText(milliseconds: error)) \(Self.direction(of: error)) the cluster's time",
                advice: "run timedatectl set-ntp true on that machine")
        }
        if let skew = member.json["clock_skew_ms"]?.integerValue {
            return clockFinding(
                check, offsetMilliseconds: skew, detail: "\(skew.magnitude) ms \(Self.direction(of: skew)) this member",
                advice:
                    "enable NTP on both machines (timedatectl set-ntp true); each member checks token times against its own clock"
            )
        }
        return Finding(check: check, outcome: .skipped, detail: "the member has not reported its time yet")
    }

    private func clockFinding(_ check: String, offsetMilliseconds: Int64, detail: String, advice: String) -> Finding {
        if offsetMilliseconds.magnitude >= Self.skewFailureMilliseconds {
            return Finding(check: check, outcome: .failure, detail: detail, advice: advice)
        }
        if offsetMilliseconds.magnitude >= Self.skewWarningMilliseconds {
            return Finding(check: check, outcome: .warning, detail: detail, advice: advice)
        }
        return Finding(check: check, outcome: .good, detail: detail)
    }

    private static func direction(of offset: Int64) -> String { offset < 0 ? "behind" : "ahead of" }
}
