import FoundationEssentials
package import Testing

/// The part of the tests that only `cluster/test --all` runs: slow repetitions, and tests with third-party programs.
package enum LongTests {
    package static let areEnabled: Bool = ProcessInfo.processInfo.environment["CREDENCE_LONG_TESTS"] != nil
}

extension Trait where Self == ConditionTrait {
    package static var long: Self { .enabled(if: LongTests.areEnabled, "part of cluster/test --all") }
}
