import FoundationEssentials
import TestTraits
import Testing

@Suite("Intended breaks since the previous release")
struct IntendedBreakTests {
    /// The upgrade steps of the newest version in a changelog, as one line.
    private func steps(in changelog: String) -> String {
        let newest = changelog.split(separator: "\n## ").dropFirst().first ?? ""
        let section = newest.split(separator: "\n### ").first { $0.hasPrefix("Steps for ") } ?? ""
        return section.split(whereSeparator: \.isWhitespace).joined(separator: " ")
    }

    @Test("each has an upgrade step in the changelog")
    func changelog() throws {
        let file = URL(filePath: "\(SourceTree.ofThisPackage.root)/CHANGELOG.md")
        let steps = steps(in: try String(decoding: Data(contentsOf: file), as: UTF8.self))
        #expect(try IntendedBreak.all().map(\.step).filter { !steps.contains($0) } == [])
    }

    @Test("only the steps of the newest version count")
    func section() {
        let changelog =
            "# Changelog\n## 2\n### Added\na\n### Steps for 2\nb\n  c\n### Fixed\nd\n## 1\n### Steps for 1\ne"
        #expect(steps(in: changelog) == "Steps for 2 b c")
    }

    @Test("a finding that is not listed is a mismatch, and so is a listed break that is not found")
    func mismatches() throws {
        let breaks = try ["cli :: a is :: x", "cli :: b is :: x", "api :: c is :: x"].map(IntendedBreak.init)
        let mismatches = breaks.mismatches(with: ["a is gone", "c is gone"], in: .cli)
        #expect(mismatches == ["c is gone", "not a break any more: b is"])
    }

    @Test("a line needs an area, a finding and a step", arguments: ["cli :: a", "shell :: a :: x", "cli :: a :: "])
    func malformed(line: String) {
        #expect(throws: IntendedBreak.MalformedLine.self) { try IntendedBreak(line) }
    }
}
