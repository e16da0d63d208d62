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
        var codes: Set<String> = []
        for file in try FileManager.default.subpathsOfDirectory(atPath: Self.root.appending(path: "Sources/API").path)
        where file.hasSuffix(".swift") {
            for match in try Self.text("Sources/API/\(file)").matches(
                of: /(?:unavailable\(|badGateway, )\s*"([a-z_]+)[:\\]/)
            { codes.insert(String(match.1)) }
        }
        #expect(codes.count > 10, "they are still found")
        #expect(try Self.names(below: "Errors").sorted() == codes.sorted())
    }
}
