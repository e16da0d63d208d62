// swift-tools-version: 6.2
import PackageDescription

// A target is a layer: it may import the targets named below it, never one above
// (docs/architecture.md; Tests/LayeringTests reads this rule back from the sources).

let strict: [SwiftSetting] = [
    .swiftLanguageMode(.v6),
    .strictMemorySafety(),
    .enableUpcomingFeature("InternalImportsByDefault"),
    .enableUpcomingFeature("MemberImportVisibility"),
    .enableUpcomingFeature("ExistentialAny"),
    .enableUpcomingFeature("NonisolatedNonsendingByDefault"),
]

/// SwiftPM refuses two targets with the same name in one application, and swift-crypto has a target named `Crypto`. This target
/// and the C libraries therefore have a prefix in the manifest. The sources import them by the names of their directories.
let server: [SwiftSetting] = strict + [.unsafeFlags(["-module-alias", "Crypto=CredenceCrypto"])]

/// For the tests, and for targets that no request passes through. Optimizing takes several times as long as compiling.
let unoptimized: [SwiftSetting] = server + [.unsafeFlags(["-Onone", "-no-emit-module-separately-wmo"], .when(configuration: .release))]

let crypto: Target.Dependency = "CredenceCrypto"
let collections: Target.Dependency = .product(name: "HashTreeCollections", package: "swift-collections")
let httpTypes: Target.Dependency = .product(name: "HTTPTypes", package: "swift-http-types")
let logging: Target.Dependency = .product(name: "Logging", package: "swift-log")
let arguments: Target.Dependency = .product(name: "ArgumentParser", package: "swift-argument-parser")
let subprocess: Target.Dependency = .product(name: "Subprocess", package: "swift-subprocess")
let httpClient: [Target.Dependency] = [
    .product(name: "AsyncHTTPClient", package: "async-http-client", condition: .when(traits: ["AsyncHTTPClient"])),
    .product(name: "NIOCore", package: "swift-nio", condition: .when(traits: ["AsyncHTTPClient"])),
    .product(name: "NIOHTTP1", package: "swift-nio", condition: .when(traits: ["AsyncHTTPClient"])),
    .product(name: "NIOPosix", package: "swift-nio", condition: .when(traits: ["AsyncHTTPClient"])),
    .product(name: "NIOSSL", package: "swift-nio-ssl", condition: .when(traits: ["AsyncHTTPClient"])),
]
let hummingbird: Target.Dependency = .product(name: "Hummingbird", package: "hummingbird", condition: .when(traits: ["Hummingbird"]))

func layer(_ name: String, _ dependencies: [Target.Dependency], exclude: [String] = [], settings: [SwiftSetting] = server) -> Target {
    .target(name: name, dependencies: dependencies, exclude: exclude, swiftSettings: settings)
}

func tests(_ name: String, _ dependencies: [Target.Dependency], exclude: [String] = []) -> Target {
    .testTarget(name: name, dependencies: dependencies + ["TestTraits"], exclude: exclude, swiftSettings: unoptimized)
}

let package = Package(
    name: "credence",
    platforms: [.macOS(.v15)],
    // SwiftPM creates the product `credence` automatically when this is the root package. Declaring it would add the server's
    // targets to every application that uses the libraries, where names such as `API` and `Storage` would clash.
    products: [
        .library(name: "CredenceClient", targets: ["CredenceClient"]),
        .library(name: "CredenceHummingbird", targets: ["CredenceHummingbird"]),
    ],
    // Both are off by default, so that building the server neither fetches nor compiles SwiftNIO.
    traits: [
        .trait(name: "AsyncHTTPClient", description: "Adds a transport on AsyncHTTPClient to CredenceClient."),
        .trait(name: "Hummingbird", description: "Enables the middleware in CredenceHummingbird.", enabledTraits: ["AsyncHTTPClient"]),
    ],
    dependencies: [
        .package(url: "https://github.com/apple/swift-argument-parser", from: "1.8.2"),
        .package(url: "https://github.com/apple/swift-collections", from: "1.6.0"),
        .package(url: "https://github.com/apple/swift-http-types", from: "1.8.0"),
        .package(url: "https://github.com/apple/swift-log", from: "1.16.2"),
        .package(url: "https://github.com/swiftlang/swift-subprocess", from: "1.0.2"),
        .package(url: "https://github.com/apple/swift-nio", from: "2.101.2"),
        .package(url: "https://github.com/apple/swift-nio-ssl", from: "2.37.6"),
        .package(url: "https://github.com/swift-server/async-http-client", from: "1.37.0"),
        .package(url: "https://github.com/hummingbird-project/hummingbird", from: "2.28.1", traits: []),
    ],
    targets: [
        .systemLibrary(name: "CredenceCUV", path: "Sources/CUV", pkgConfig: "libuv", providers: [.apt(["libuv1-dev"])]),
        .systemLibrary(name: "CredenceCOpenSSL", path: "Sources/COpenSSL", pkgConfig: "openssl", providers: [.apt(["libssl-dev"])]),
        .systemLibrary(name: "CredenceCSodium", path: "Sources/CSodium", pkgConfig: "libsodium", providers: [.apt(["libsodium-dev"])]),
        .systemLibrary(name: "CredenceCSQLite", path: "Sources/CSQLite", pkgConfig: "sqlite3", providers: [.apt(["libsqlite3-dev"])]),
        .systemLibrary(name: "CredenceCYAML", path: "Sources/CYAML", pkgConfig: "yaml-0.1", providers: [.apt(["libyaml-dev"])]),
        .systemLibrary(name: "CredenceCLinux", path: "Sources/CLinux"),
        layer("Notation", []),
        layer("YAMLSyntax", ["CredenceCYAML"]),
        layer("Systemd", ["CredenceCUV"]),
        layer("Instants", []),
        layer("EventLoop", ["CredenceCUV", "Instants"]),
        .target(name: "CredenceCrypto", dependencies: ["CredenceCOpenSSL", "CredenceCSodium", "Notation"], path: "Sources/Crypto", swiftSettings: strict),
        layer("TLS", ["CredenceCOpenSSL", crypto, "EventLoop"]),
        layer("HTTP", ["EventLoop", "TLS", crypto, "Notation", httpTypes]),
        layer("JOSE", [crypto, "Notation"]),
        layer("Intake", ["JOSE", crypto, "Notation"]),
        layer("Probing", ["Intake", "JOSE", "HTTP", "TLS", crypto, "EventLoop", httpTypes]),
        layer("Raft", []),
        layer("TrustStore", ["JOSE", "Raft", "Notation", collections], exclude: ["DESIGN.md"]),
        layer("Tokens", ["TrustStore", "Intake", "JOSE", crypto, "Raft", "Notation", collections], exclude: ["Authorities/DESIGN.md"]),
        layer("Storage", ["CredenceCSQLite", "Raft", "TrustStore", "JOSE", crypto, "EventLoop", "Notation"], exclude: ["DESIGN.md"]),
        layer("MemberCore", ["Raft", "TrustStore", "Tokens", "JOSE", "Instants", "Notation", collections]),
        layer("Cluster", ["MemberCore", "Probing", "Raft", "TrustStore", "Tokens", "Intake", "JOSE", "Storage", "HTTP", "TLS", crypto, "EventLoop", "Notation", collections, httpTypes, logging], exclude: ["Restore/DESIGN.md"]),
        .plugin(name: "EmbedConsole", capability: .buildTool(), path: "cluster/EmbedConsole"),
        .target(name: "Console", exclude: ["Web"], swiftSettings: strict, plugins: ["EmbedConsole"]),
        layer("Bodies", ["TrustStore", "Tokens", "Intake", "JOSE", crypto, "Notation"]),
        layer("Health", ["Bodies", "Tokens", "JOSE", crypto, "EventLoop", "Notation"], settings: unoptimized),
        layer("SignIn", ["Bodies", "JOSE", "HTTP", "TLS", crypto, "EventLoop", "Notation", httpTypes], settings: unoptimized),
        layer("API", ["Bodies", "Health", "SignIn", "Console", "Cluster", "TrustStore", "Tokens", "Intake", "JOSE", "Raft", "HTTP", "TLS", crypto, "EventLoop", "Notation", httpTypes, logging, collections]),
        layer("Commands", ["CredenceCLinux", "Bodies", "Health", "SignIn", "Probing", "TrustStore", "Tokens", "Intake", "JOSE", "HTTP", "TLS", crypto, "EventLoop", "Notation", "YAMLSyntax", httpTypes, arguments], settings: unoptimized),
        .executableTarget(
            name: "credence",
            dependencies: ["Commands", "Bodies", "API", "Console", "Cluster", "TrustStore", "Tokens", "Intake", "JOSE", "HTTP", "TLS", crypto, "EventLoop", "Notation", "YAMLSyntax", "Systemd", httpTypes, logging, arguments],
            swiftSettings: unoptimized),
        layer("CredenceClient", [httpTypes, logging] + httpClient, settings: strict),
        layer("CredenceHummingbird", ["CredenceClient", httpTypes, logging, hummingbird], settings: strict),

        .target(name: "TestTraits", path: "Tests/TestTraits", swiftSettings: unoptimized),
        tests("NotationTests", ["Notation"]),
        tests("YAMLSyntaxTests", ["YAMLSyntax"]),
        tests("SystemdTests", ["Systemd"]),
        tests("CredenceClientTests", ["CredenceClient", httpTypes, logging]),
        tests("EventLoopTests", ["EventLoop"]),
        tests("CryptoTests", [crypto, "CredenceCOpenSSL", "Notation", subprocess]),
        tests("TLSTests", ["TLS", "CredenceCOpenSSL", crypto, "EventLoop"]),
        tests("HTTPTests", ["HTTP", "TLS", crypto, "EventLoop", "Notation", httpTypes]),
        tests("JOSETests", ["JOSE", crypto, "Notation"]),
        tests("IntakeTests", ["Intake", "JOSE", crypto, "Notation", subprocess]),
        tests("RaftTests", ["Raft"], exclude: ["Scenarios"]),
        tests("TrustStoreTests", ["TrustStore", "Cluster", "MemberCore", "Storage", "Tokens", "Raft", "JOSE", "Notation", collections], exclude: ["Formats", "Histories"]),
        tests("TokensTests", ["Tokens", "TrustStore", "Cluster", "MemberCore", "Storage", "EventLoop", "Raft", "JOSE", crypto, "Notation", collections, subprocess]),
        tests("StorageTests", ["Storage", "Raft", "TrustStore", "JOSE", crypto, "EventLoop", "Notation"]),
        tests("MemberCoreTests", ["MemberCore", "Notation", "Raft", "TrustStore", "JOSE", "Instants", collections]),
        tests("MemberTests", ["Cluster", "Intake", "MemberCore", "Storage", "Raft", "TrustStore", "Tokens", "JOSE", crypto, "EventLoop", "Notation", collections, logging]),
        tests("APITests", ["API", "Bodies", "Health", "SignIn", "Console", "Cluster", "Raft", "TrustStore", "Tokens", "Intake", "JOSE", "HTTP", "TLS", crypto, "EventLoop", "Notation", httpTypes, logging, collections]),
        tests("CommandTests", ["credence", "Commands", "Bodies", "Health", "SignIn", "Intake", "API", "Cluster", "TrustStore", "Raft", "JOSE", "HTTP", "TLS", crypto, "EventLoop", "Notation", httpTypes, logging, arguments, collections]),
        tests("ClusterTests", ["Bodies", "JOSE", "HTTP", "TLS", "EventLoop", "Notation", "YAMLSyntax", httpTypes, subprocess]),
        tests("LayeringTests", []),
        .target(name: "HistoryChecker", dependencies: ["Notation"], path: "Tests/HistoryChecker", swiftSettings: server),
        tests("HistoryCheckerTests", ["HistoryChecker"]),
        .executableTarget(name: "Chaos", dependencies: ["HistoryChecker", "JOSE", crypto, "TrustStore", "Storage", "Notation", arguments], path: "Tests/Chaos", exclude: ["Delays"], swiftSettings: unoptimized),
        .executableTarget(name: "RaftSimulation", dependencies: ["Raft"], path: "Tests/RaftSimulation", swiftSettings: server),
        .executableTarget(
            name: "MemberSimulation", dependencies: ["MemberCore", "Instants", "Notation", "Raft", "TrustStore", "Tokens", "JOSE", crypto, collections],
            path: "Tests/MemberSimulation", swiftSettings: server),
        tests("MemberSimulationTests", ["MemberSimulation", "MemberCore", "Raft", "TrustStore", "JOSE", collections]),
    ]
)
