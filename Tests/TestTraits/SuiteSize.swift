import FoundationEssentials
package import Testing

/// The suites of `cluster/test`. Each includes the smaller ones.
package enum SuiteSize: Comparable, Sendable {
    /// The tests that are fast without optimization.
    case quick
    /// What `swift test` and `Tests/Scripts/only` run.
    case standard
    /// Adds the manual's examples and the proxies.
    case ci
    /// Adds slow repetitions, and the other third-party programs.
    case long

    package static let current: SuiteSize = {
        let environment = ProcessInfo.processInfo.environment
        if environment["CREDENCE_QUICK_TESTS"] != nil { return .quick }
        if environment["CREDENCE_LONG_TESTS"] != nil { return .long }
        return environment["CREDENCE_CI_TESTS"] != nil ? .ci : .standard
    }()
}

extension Trait where Self == ConditionTrait {
    package static var slow: Self { .enabled(if: SuiteSize.current >= .standard, "part of cluster/test --ci") }
    package static var ci: Self { .enabled(if: SuiteSize.current >= .ci, "part of cluster/test --ci") }
    package static var long: Self { .enabled(if: SuiteSize.current == .long, "part of cluster/test --all") }
}
