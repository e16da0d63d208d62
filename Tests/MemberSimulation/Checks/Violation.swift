/// The invariants of the member simulation. The raw values are their IDs in Tests/README.md.
enum Invariant: String, Sendable {
    case effectiveEverywhere = "E1"
    case answeredOnce = "E2"
    case honestFailure = "E3"
    case visibleBeforeAnswer = "E4"
    case outOfService = "E5"
    case boundedStaleness = "E6"
    case verifierHasNoSay = "E7"
    case forwardedOnce = "E8"
    case healthy = "E9"
    case recovers = "E10"
    case deterministic = "E11"
    case justifiedUnknown = "E12"
    case boundedValidity = "E13"
    case available = "E14"
    case writable = "E15"
    case keepsRunningMembers = "E16"
    case promptWait = "E17"
    case truthfulReport = "E18"
}

struct Violation: Equatable, Sendable, CustomStringConvertible {
    let invariant: Invariant
    let time: TrueTime
    let detail: String

    var description: String { "invariant \(invariant.rawValue) (\(invariant)) at \(time / 1_000) ms: \(detail)" }
}
