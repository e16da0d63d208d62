import FoundationEssentials
import TestTraits
import Testing

@Suite("Public API of the released Swift libraries")
struct ReleasedLibraryTests {
    private func breaks(from released: [String], to current: [String]) -> [String] {
        func closedType(_ line: String) -> Substring? {
            line.firstRange(of: PublicDeclarations.closedMark).map { line[..<$0.lowerBound] }
        }
        let closed = Set(released.compactMap(closedType))
        return Set(released).subtracting(current).sorted().map { "gone: \($0)" }
            + Set(current).subtracting(released).filter { closedType($0).map(closed.contains) == true }.sorted().map {
                "new: \($0)"
            }
    }

    /// At a release, set `CREDENCE_WRITE_LIBRARIES` to its commit to write the fixture.
    @Test("every released declaration is unchanged, and no enum or protocol has grown")
    func released() throws {
        let sources = SourceTree.ofThisPackage
        let directory = "\(sources.root)/Tests/Released"
        let current = try ["CredenceClient", "CredenceHummingbird"].flatMap(sources.files).flatMap(
            PublicDeclarations.of)
        if let commit = ProcessInfo.processInfo.environment["CREDENCE_WRITE_LIBRARIES"] {
            try Data(current.sorted().map { $0 + "\n" }.joined().utf8).write(
                to: URL(filePath: "\(directory)/\(commit)/libraries.txt"))
        }
        let fixtures = try FileManager.default.subpathsOfDirectory(atPath: directory).filter {
            $0.hasSuffix("/libraries.txt")
        }
        try #require(fixtures.count == 1, "only the previous release has its interfaces")
        let text = try String(decoding: Data(contentsOf: URL(filePath: "\(directory)/\(fixtures[0])")), as: UTF8.self)
        let findings = breaks(from: text.split(separator: "\n").map(String.init), to: current)
        #expect(try IntendedBreak.all().mismatches(with: findings, in: .library) == [])
    }

    @Test(
        "only a change that breaks an application is reported",
        arguments: [
            ("public func", "func", true), ("x: Int = 1", "x: Int", true), ("-> Int", "-> Int?", true),
            (": Sendable", "", true),
            ("case a", "case a\n    case b", true), ("{ x }", "{ 2 }", false), ("(\n        x", "(x", false),
            ("case a", "case a\n    public func g() {}", false),
        ])
    func change(old: String, new: String, isBreaking: Bool) {
        let source =
            "public enum E: Sendable {\n    case a\n    public func f(\n        x: Int = 1\n    ) -> Int { x }\n}"
        let lists = [source, source.replacing(old, with: new)].map {
            PublicDeclarations.of(SourceFile(name: "", text: $0))
        }
        #expect(breaks(from: lists[0], to: lists[1]).isEmpty != isBreaking)
    }
}
