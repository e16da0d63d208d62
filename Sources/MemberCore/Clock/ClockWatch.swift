import Instants

/// Notices that this machine may have been paused in a way that its boot-time clock did not count: then the wall clock is
/// ahead of it at once. One that is set back hides no time.
struct ClockWatch {
    static let divergenceMax: Duration = .seconds(1)

    private var last: (boot: MonotonicInstant, wallMilliseconds: Int64)?

    /// True when the wall clock gained more than the bound since the last look.
    mutating func diverged(boot: MonotonicInstant, wallMilliseconds: Int64) -> Bool {
        defer { last = (boot, wallMilliseconds) }
        guard let last else { return false }
        let byWall = Duration.milliseconds(wallMilliseconds - last.wallMilliseconds)
        let byBoot = boot - last.boot
        return byWall - byBoot > Self.divergenceMax
    }
}
