import EventLoop

/// Delays the next attempt after a failure. An immediate retry would usually fail again and add another log line.
struct HoldBack {
    static let period: Duration = .seconds(600)

    private var until: MonotonicInstant?

    mutating func begin(now: MonotonicInstant) { until = now + Self.period }

    func isOn(now: MonotonicInstant) -> Bool {
        guard let until else { return false }
        return now < until
    }
}
