import JOSE

extension ConfigurationReader {
    /// JSON escapes a character above U+FFFF as two surrogates, which libyaml rejects. Each line keeps its number.
    static func withoutSurrogateEscapes(_ text: String) -> String {
        let mayHaveSurrogates: Bool = text.utf8.contains(#"\ud"#.utf8) || text.utf8.contains(#"\uD"#.utf8)
        guard mayHaveSurrogates, (try? JSON(parsing: text)) != nil else { return text }
        // The first alternative skips an escaped backslash.
        return text.replacing(/\\\\|\\u[dD][89abAB]..\\u[dD].../.matchingSemantics(.unicodeScalar)) { escape in
            let decoded: String? = (try? JSON(parsing: "\"\(escape.output)\""))?.encodedString
            return decoded?.dropFirst().dropLast() ?? escape.output
        }
    }

    /// What copying from a web page or a chat leaves in a file. It is the likely cause if the file cannot be read.
    static func pastingProblems(in text: String, named file: String) -> [ConfigurationProblem] {
        let lines: [Substring] = text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline)
        let causes: [(position: Int?, message: String)] = [
            (lines.firstIndex { $0.hasPrefix("```") }, "this line is a Markdown fence; delete it"),
            (
                lines.firstIndex { $0.prefix { !"\"'#".contains($0) }.contains("\u{A0}") },
                "this line has a no-break space; replace each with a plain space"
            ),
        ]
        return causes.compactMap { position, message in
            position.map { ConfigurationProblem(place: FilePlace(file: file, line: $0 + 1), message: message) }
        }
    }
}
