import FoundationEssentials

/// A page of `docs`, or the README: its boxes of code, its links and its headings.
struct DocumentationPage {
    /// A fenced code block. docs/testing.md lists the markers that can follow its language.
    struct Box {
        let line: Int
        let words: [String]
        let text: String

        func value(_ name: String) -> String? { words.first { $0.hasPrefix("\(name)=") }.map { String($0.dropFirst(name.count + 1)) } }
        /// Nil for a box that is not run. `clone` is a clone of the sources after `cluster/up`.
        var machine: String? { words.starts(with: ["sh", "run"]) && words.count > 2 ? words[2] : nil }
        var isSample: Bool { words.starts(with: ["text", "sample"]) }
    }

    static let root = URL(filePath: #filePath).resolvingSymlinksInPath().deletingLastPathComponent().appending(path: "../../..").standardized.path

    /// From the root of the tree.
    let path: String
    let lines: [String]

    init(_ path: String) throws {
        self.init(path: path, text: String(decoding: try Files.bytes("\(Self.root)/\(path)"), as: UTF8.self))
    }

    init(path: String, text: String) {
        self.path = path
        lines = text.split(separator: "\n", omittingEmptySubsequences: false).map(String.init)
    }

    static let all: [String] =
        ["README.md", "CONTRIBUTING.md", "SECURITY.md", "CHANGELOG.md"]
        + ["Tests/README.md", "Tests/Released/README.md", "Sources/Storage/DESIGN.md", "Sources/TrustStore/DESIGN.md", "Sources/Tokens/Authorities/DESIGN.md", "Sources/Cluster/Restore/DESIGN.md"]
        + ((try? Files.all(below: "\(root)/docs")) ?? []).filter { $0.hasSuffix(".md") }.map { "docs" + $0.dropFirst("\(root)/docs".count) }.sorted()

    var boxes: [Box] {
        var boxes: [Box] = []
        var begun: (line: Int, words: [String])?
        var text: [String] = []
        for (number, line) in lines.enumerated() {
            if let box = begun {
                if line == "```" {
                    boxes.append(Box(line: box.line, words: box.words, text: text.joined(separator: "\n")))
                    begun = nil
                } else {
                    text.append(line)
                }
            } else if line.hasPrefix("```") {
                begun = (number + 1, line.dropFirst(3).split(separator: " ").map(String.init))
                text = []
            }
        }
        return boxes
    }

    /// What is in `[...](target)`, outside of code.
    var links: [(line: Int, target: String)] {
        var links: [(line: Int, target: String)] = []
        for (number, line) in prose {
            for part in line.split(separator: "](", omittingEmptySubsequences: false).dropFirst() {
                guard let end = part.firstIndex(of: ")") else { continue }
                links.append((number + 1, String(part[..<end])))
            }
        }
        return links
    }

    /// As GitHub names them in addresses.
    var anchors: Set<String> {
        Set(
            prose.filter { $0.line.hasPrefix("#") }.map {
                $0.line.drop { $0 == "#" }.drop { $0 == " " }.lowercased()
                    .filter { $0.isLetter || $0.isNumber || "-_ ".contains($0) }.replacing(" ", with: "-")
            } + explicitAnchors)
    }

    /// The ids of elements such as `<a id="name"></a>`, which keep links working when a heading is reworded.
    private var explicitAnchors: [String] {
        prose.flatMap { $0.line.matches(of: /<a id="([^"]+)">/).map { String($0.1) } }
    }

    private var prose: [(number: Int, line: String)] {
        var isCode = false
        return lines.enumerated().filter { _, line in
            if line.hasPrefix("```") { isCode.toggle() }
            return !isCode && !line.hasPrefix("    ")
        }.map { ($0.offset, $0.element) }
    }
}
