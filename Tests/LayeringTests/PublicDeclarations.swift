/// Lists the public declarations of formatted Swift source. Unlike a build, it also sees the code behind package traits.
enum PublicDeclarations {
    /// Marks enum cases and protocol requirements. A new one breaks an application's switch or conformance.
    static let closedMark = " requires "

    /// Returns one line for each declaration, which starts with the enclosing type.
    static func of(_ file: SourceFile) -> [String] {
        var scopes: [(indent: Int, name: Substring, header: String)] = []
        var found: [String] = []
        var lines = file.lines.filter { line in
            !["//", "#"].contains { line.drop(while: \.isWhitespace).hasPrefix($0) }
        }[...]
        while let line = lines.popFirst() {
            let indent = line.prefix(while: \.isWhitespace).count
            scopes.removeAll { $0.indent >= indent }
            var text = String(line.dropFirst(indent))
            let words = text.split(separator: " ").drop { $0.hasPrefix("@") }
            let parent = scopes.last.flatMap { $0.indent + 4 == indent ? $0.header : nil } ?? ""
            let isClosed =
                parent.hasPrefix("public protocol") || (parent.hasPrefix("public enum") && words.first == "case")
            guard isClosed || words.first == "extension" || (words.first == "public" && !words.contains("import"))
            else { continue }
            while let next = lines.first?.drop(while: \.isWhitespace), continues(text, with: next) {
                text += (text.last == "(" || next.first == ")" ? "" : " ") + next
                lines.removeFirst()
            }
            let header = isClosed ? text : withoutBody(text)
            if words.first != "extension" || header.contains(":") {
                found.append(scopes.map(\.name).joined(separator: ".") + (isClosed ? closedMark : " has ") + header)
            }
            if let type = header.firstMatch(of: /(?:^| )(?:struct|enum|class|actor|protocol|extension) ([\w.]+)/) {
                scopes.append((indent, type.1, header))
            }
        }
        return found.map { String($0.trimmingPrefix(" has ")) }
    }

    private static func continues(_ text: String, with next: Substring) -> Bool {
        guard withoutBody(text) == text else { return false }
        return text.count { $0 == "(" } > text.count { $0 == ")" } || text.last == "," || text.last == ":"
            || text.last == "="
            || ["{", "->", "async ", "throws", "where "].contains { next.hasPrefix($0) }
    }

    private static func withoutBody(_ text: String) -> String {
        var depth = 0
        let header = text.prefix { character in
            depth += character == "(" ? 1 : character == ")" ? -1 : 0
            return depth > 0 || character != "{"
        }
        return header.split(separator: " ").joined(separator: " ")
    }
}
