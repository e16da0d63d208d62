// Tests/Scripts/fuzz appends this file to Package.swift. It adds the instrumentation and the fuzz targets.

let parsing: Set = ["Notation", "YAMLSyntax", "EventLoop", "CredenceCrypto", "HTTP", "JOSE", "Intake", "Raft"]
for target in package.targets where target.type == .regular {
    if !parsing.contains(target.name) { target.swiftSettings = unoptimized }
    target.swiftSettings?.append(.unsafeFlags(["-sanitize=fuzzer"]))
}
package.targets += [
    .systemLibrary(name: "CLibFuzzer", path: "Tests/Fuzz/CLibFuzzer"),
    .executableTarget(
        name: "Fuzz",
        dependencies: [
            "CLibFuzzer", "API", "Commands", "Cluster", "MemberCore", "Storage", "Tokens", "TrustStore", "Raft",
            "Intake", "JOSE", "HTTP", crypto, "EventLoop", "Notation", httpTypes, logging,
        ],
        path: "Tests/Fuzz/Targets", swiftSettings: server,
        linkerSettings: [
            .unsafeFlags(["-Xlinker", Context.environment["CREDENCE_LIBFUZZER"] ?? ""]), .linkedLibrary("stdc++"),
        ]),
]
