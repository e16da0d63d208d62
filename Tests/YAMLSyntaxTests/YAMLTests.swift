import Testing
import YAMLSyntax

@Suite("YAML")
struct YAMLTests {
    private func values(_ text: String) throws -> [YAML] {
        guard case .mapping(let pairs)? = try YAML.document(text)?.content else { return [] }
        return pairs.map(\.value)
    }

    private func mistake(in text: String) throws -> YAML.Mistake {
        try #require(throws: YAML.Mistake.self) { try YAML.document(text) }
    }

    @Test("a scalar has its complete text, its style and its position")
    func scalars() throws {
        let found = try values("ä: b\nc:   \"d\\0e\"\nf: |\n  g\n")
        #expect(found.map(\.content) == [.scalar("b", .plain), .scalar("d\0e", .quoted), .scalar("g\n", .block)])
        #expect(found.map(\.place.description) == ["line 1, column 4", "line 2, column 6", "line 3, column 4"])
    }

    @Test("a tab in the indentation is named", arguments: ["a:\n\tb: 1", "a:\n  - b: 1\n  \tc: 2", "a: b\n\tc: d"])
    func tabs(text: String) throws {
        #expect(try mistake(in: text).problem == "the line is indented with a tab; use spaces")
    }

    @Test("an alias refers to the latest anchor with its name, and cannot be recursive")
    func aliases() throws {
        #expect(try values("a: &x 1\nb: *x\nc: &x 2\nd: *x").map(\.text) == ["1", "1", "2", "2"])
        #expect(try mistake(in: "a: &x [*x]").problem == "found undefined alias")
    }

    @Test("parsing stops at the first value above the limit, and keys do not count")
    func valueLimit() throws {
        #expect(try YAML.document("a: [1, 2]\nb: {c: 3}", valuesMax: 5) != nil)
        for text in ["a: [1, 2]\nb: {c: 3}", "[1, 2, 3, 4, 5, 6, *undefined]", "[&a 1, *a, *a, *a, *a]"] {
            let mistake = try #require(throws: YAML.Mistake.self) { try YAML.document(text, valuesMax: 4) }
            #expect(mistake.problem == "the file has more than 4 values")
        }
    }

    @Test("input with only comments has no document, and a second document is rejected")
    func documents() throws {
        #expect(try YAML.document("") == nil && YAML.document("# nothing\n") == nil)
        let second = try mistake(in: "a: 1\n---\nb: 2\n")
        #expect(second.place.line == 3 && second.problem.contains("second YAML document"))
    }

    @Test("a forbidden character is reported at the correct position after multibyte characters")
    func forbiddenCharacter() throws {
        #expect(try mistake(in: "# äöüäöüäöü\n\na: é\u{1}").place.description == "line 3, column 5")
    }

    @Test("collections nest up to the limit, and no further")
    func depth() throws {
        func nested(_ depth: Int) -> String {
            String(repeating: "[", count: depth) + String(repeating: "]", count: depth)
        }
        #expect(try YAML.document(nested(YAML.depthMax)) != nil)
        for depth in [YAML.depthMax + 1, 30_000] {
            #expect(try mistake(in: nested(depth)).place.column == YAML.depthMax + 1)
        }
    }

    @Test("aliases count toward the depth limit, and are not expanded")
    func aliasesOfAliases() throws {
        func doubling(_ times: Int) -> String {
            (1...times).reduce("0: &0 x\n") { $0 + "\($1): &\($1) [*\($1 - 1), *\($1 - 1), *\($1 - 1)]\n" }
        }
        let count = try values(doubling(YAML.depthMax - 1)).count
        #expect(count == YAML.depthMax)
        let isRefused = (try? YAML.document(doubling(YAML.depthMax))).map { _ in false } ?? true
        #expect(isRefused)
    }
}
