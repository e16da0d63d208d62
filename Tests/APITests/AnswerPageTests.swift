import FoundationEssentials
import Testing
import Tokens

/// docs/reference/api.md must list the error codes and rejection reasons that callers can receive.
@Suite("Reference page for error codes and rejection reasons")
struct AnswerPageTests {
    private static let root = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "../..").standardized

    private static func text(_ path: String) throws -> String {
        String(decoding: try Data(contentsOf: root.appending(path: path)), as: UTF8.self)
    }

    /// The names in backticks in the first column of the tables under a heading.
    private static func names(below heading: String) throws -> [String] {
        let sections = try text("docs/reference/api.md").split(separator: "\n## ")
        let section = try #require(sections.first { $0.hasPrefix(heading + "\n") })
        return section.split(separator: "\n").filter { $0.hasPrefix("| `") }.flatMap { row in
            let cell = row.dropFirst().prefix { $0 != "|" }
            return cell.split(separator: "`", omittingEmptySubsequences: false).enumerated().filter {
                !$0.offset.isMultiple(of: 2)
            }.map { String($0.element) }
        }
    }

    @Test("the page lists every token rejection reason exactly once, and no others")
    func reasons() throws {
        #expect(
            try Self.names(below: "Why a token is refused").sorted()
                == RejectionReason.allCases.map(\.rawValue).sorted())
    }

    @Test("the page lists every error code exactly once, and no others")
    func codes() throws {
        let declarations = try Self.text("Sources/Bodies/Declaring/ErrorCode.swift")
            .matches(of: /let (\w+) = ErrorCode\(rawValue: "([a-z_]+)"/)
        let valuesByName = Dictionary(uniqueKeysWithValues: declarations.map { ($0.1, String($0.2)) })
        var codes: Set<String> = []
        for file in try FileManager.default.subpathsOfDirectory(atPath: Self.root.appending(path: "Sources/API").path)
        where file.hasSuffix(".swift") {
            let source = try Self.text("Sources/API/\(file)")
            for match in source.matches(of: /unavailable\(\s*\.(\w+),/) {
                codes.insert(try #require(valuesByName[match.1]))
            }
            for match in source.matches(of: /badGateway, \s*"([a-z_]+):/) {
                codes.insert(String(match.1))
            }
        }
        #expect(codes.count > 10, "they are still found")
        #expect(try Self.names(below: "Errors").sorted() == codes.sorted())
    }
}
