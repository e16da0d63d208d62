import FoundationEssentials
import JOSE
import TestTraits
import Testing

/// One row of `Tests/Released/releases.json`. The README in that directory describes the fixtures.
struct Release: Sendable, CustomTestStringConvertible {
    let commit: String
    let version: String
    /// The highest feature level that it supports.
    let featureLevel: Int64

    static let all: [Release] = {
        let rows = (try? JSON(parsing: Files.text("\(repository)/Tests/Released/releases.json")))?.arrayValue ?? []
        // Otherwise the tests would pass without running.
        precondition(!rows.isEmpty, "Tests/Released/releases.json is missing or malformed")
        return rows.map {
            Release(
                commit: $0["commit"]?.stringValue ?? "", version: $0["version"]?.stringValue ?? "",
                featureLevel: $0["feature_level"]?.integerValue ?? 0)
        }
    }()

    /// The repository root, four levels above this file.
    private static let repository = #filePath.split(separator: "/", omittingEmptySubsequences: false).dropLast(4)
        .joined(separator: "/")
    private static let binaries =
        ProcessInfo.processInfo.environment["CREDENCE_RELEASED"] ?? "\(repository)/../shared/released"

    /// The only release whose interfaces the tests compare, and whose binary runs beside the current one.
    static var previous: Release { all[all.count - 1] }

    var testDescription: String { version }
    var fixtures: String { "\(Self.repository)/Tests/Released/\(commit)" }
    var chart: String { "\(fixtures)/chart" }
    var compressedBinary: String { "\(Self.binaries)/\(commit)/credence.xz" }

    func document(_ name: String) throws -> JSON {
        try JSON(parsing: String(decoding: Files.bytes("\(fixtures)/\(name)"), as: UTF8.self))
    }
}

extension Trait where Self == ConditionTrait {
    /// The tokens and certificates in the fixtures expire, so the members run at the time when the fixtures were created.
    static var needsFakeTime: Self {
        .enabled("needs libfaketime: see cluster/test") { FileManager.default.fileExists(atPath: Files.fakeTime) }
    }

    static var needsReleasedBinary: Self {
        .enabled("needs the binary of the previous release in ../shared/released or CREDENCE_RELEASED") {
            FileManager.default.fileExists(atPath: Release.previous.compressedBinary)
        }
    }
}
