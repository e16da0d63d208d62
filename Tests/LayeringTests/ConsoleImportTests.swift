import Testing

@Suite("Imports of the console's JavaScript modules")
struct ConsoleImportTests {
    @Test("no module imports itself, directly or through other modules")
    func noCycle() throws {
        let graph = ImportGraph(modules: try SourceTree.ofThisPackage.consoleModules())
        #expect(graph.imports["router.js"]?.contains("page-overview.js") == true)
        #expect(graph.modulesInCycles == [])
    }

    @Test(
        "a cycle is found through each form of import",
        arguments: [
            "import { b } from './b.js';", "import {\n  b,\n} from './b.js';", "import './b.js';",
            "export { b } from './b.js';",
            "await import('./b.js');", "await import(`./${name}.js`);",
        ])
    func findsCycle(statement: String) {
        let modules = [
            "a.js": statement, "b.js": "import { a } from './a.js';", "c.js": "/** @param {import('./c.js').C} c */",
        ]
        #expect(ImportGraph(modules: modules).modulesInCycles == ["a.js", "b.js"])
    }
}

private struct ImportGraph {
    let imports: [String: Set<String>]

    /// An import with a computed name counts as an import of every module that the name can match.
    /// A type in a doc comment is not an import.
    init(modules: [String: String]) {
        imports = modules.mapValues { text in
            let paths = text.matches(of: /(\{|\b)(?:from |import |import\()['"`]\.\/([^'"`$]*)(\$?)/).filter {
                $0.1.isEmpty
            }
            return Set(
                paths.flatMap { path in modules.keys.filter { path.3.isEmpty ? $0 == path.2 : $0.hasPrefix(path.2) } })
        }
    }

    var modulesInCycles: [String] { imports.keys.filter { reachable(from: $0).contains($0) }.sorted() }

    private func reachable(from start: String) -> Set<String> {
        var found: Set<String> = []
        var pending = [start]
        while let module = pending.popLast() {
            for next in imports[module] ?? [] where found.insert(next).inserted { pending.append(next) }
        }
        return found
    }
}
