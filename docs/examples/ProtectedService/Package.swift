// swift-tools-version: 6.2
import PackageDescription

let package = Package(
    name: "ProtectedService",
    platforms: [.macOS(.v15)],
    dependencies: [
        // In your own application, use .package(url: "URL", branch: "main", traits: ["Hummingbird"]).
        .package(name: "credence", path: "../../..", traits: ["Hummingbird"]),
        .package(url: "https://github.com/hummingbird-project/hummingbird", from: "2.28.1"),
        .package(url: "https://github.com/apple/swift-log", from: "1.16.2"),
    ],
    targets: [
        .executableTarget(
            name: "ProtectedService",
            dependencies: [
                .product(name: "CredenceClient", package: "credence"),
                .product(name: "CredenceHummingbird", package: "credence"),
                .product(name: "Hummingbird", package: "hummingbird"),
                .product(name: "Logging", package: "swift-log"),
            ])
    ]
)
