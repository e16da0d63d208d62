// swift-tools-version: 6.2
import PackageDescription

// The manifest of the package that `plant` creates: the simulation, and a copy of the Raft core with deliberate bugs.

let settings: [SwiftSetting] = [
    .enableUpcomingFeature("InternalImportsByDefault"),
    .enableUpcomingFeature("MemberImportVisibility"),
    .enableUpcomingFeature("ExistentialAny"),
    .enableUpcomingFeature("NonisolatedNonsendingByDefault"),
    .define("CREDENCE_MUTANTS"),
]

let package = Package(
    name: "mutants",
    targets: [
        .target(name: "Raft", swiftSettings: settings),
        .executableTarget(name: "RaftSimulation", dependencies: ["Raft"], swiftSettings: settings),
    ]
)
