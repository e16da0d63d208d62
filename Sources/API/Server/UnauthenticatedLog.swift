/// Tracks recently rejected client certificates. A client retries repeatedly, but the reason needs to be logged only
/// once.
struct UnauthenticatedLog {
    static let countMax = 256
    static let quietSeconds: Int64 = 60

    /// The time at which each fingerprint was last logged.
    private var loggedAt: [String: Int64] = [:]

    /// Returns whether to log this rejection. Must be called for every rejection.
    mutating func isNews(_ fingerprint: String, at now: Int64) -> Bool {
        if let last = loggedAt[fingerprint], abs(now - last) < Self.quietSeconds { return false }
        // Many different certificates indicate a scan, so at most `countMax` are logged per minute.
        if loggedAt.count >= Self.countMax {
            loggedAt = loggedAt.filter { abs(now - $0.value) < Self.quietSeconds }
            guard loggedAt.count < Self.countMax else { return false }
        }
        loggedAt[fingerprint] = now
        return true
    }
}
