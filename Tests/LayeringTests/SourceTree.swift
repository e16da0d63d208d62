import FoundationEssentials
import Synchronization

/// The package's own files, read as text.
struct SourceTree: Sendable {
    let root: String

    /// Found from where this file was compiled.
    static let ofThisPackage = SourceTree(root: #filePath.split(separator: "/").dropLast(3).map { "/" + $0 }.joined())

    func targetFolders() throws -> Set<String> {
        Set(try FileManager.default.contentsOfDirectory(atPath: "\(root)/Sources"))
    }

    func files(of target: String) throws -> [SourceFile] {
        if let known = Self.read.withLock({ $0["\(root)/\(target)"] }) { return known }
        let folder = "\(root)/Sources/\(target)"
        let files = try FileManager.default.subpathsOfDirectory(atPath: folder).filter { $0.hasSuffix(".swift") }.map {
            SourceFile(name: "\(target)/\($0)", text: try text("Sources/\(target)/\($0)"))
        }
        Self.read.withLock { $0["\(root)/\(target)"] = files }
        return files
    }

    /// Every rule goes over every layer.
    private static let read = Mutex<[String: [SourceFile]]>([:])

    /// Returns the dependencies of a target in Package.swift, by the names of their directories.
    ///
    /// The manifest puts `Credence` before the names of `Crypto` and the C libraries, and refers to `Crypto` by the constant `crypto`.
    func manifestDependencies(of target: String) throws -> Set<String> {
        let manifest = try text("Package.swift").filter { !$0.isWhitespace }
        for name in [target, "Credence" + target] {
            for start in [#"layer("\#(name)",["#, #"name:"\#(name)",dependencies:["#] {
                guard let opening = manifest.firstRange(of: start), let closing = manifest[opening.upperBound...].firstIndex(of: "]")
                else { continue }
                let names = manifest[opening.upperBound..<closing].split(separator: ",").map { String($0.filter { $0.isLetter || $0.isNumber }) }
                let directories = try targetFolders()
                return Set(names.map { $0 == "crypto" ? "Crypto" : directories.contains($0) ? $0 : String($0.trimmingPrefix("Credence")) })
            }
        }
        return []
    }

    /// Returns the text of each JavaScript module of the console, by file name.
    func consoleModules() throws -> [String: String] {
        let directory = "Sources/Console/Web"
        let names = try FileManager.default.contentsOfDirectory(atPath: "\(root)/\(directory)").filter { $0.hasSuffix(".js") }
        return Dictionary(uniqueKeysWithValues: try names.map { ($0, try text("\(directory)/\($0)")) })
    }

    private func text(_ path: String) throws -> String {
        try String(decoding: Data(contentsOf: URL(filePath: "\(root)/\(path)")), as: UTF8.self)
    }
}

struct SourceFile: Sendable {
    let name: String
    let lines: [Substring]
    let imports: Set<String>

    init(name: String, text: String) {
        self.name = name
        lines = text.split(separator: "\n")
        imports = Self.imports(in: text)
    }

    /// The modules that a file's import lines name, whatever attribute or access level stands before them.
    static func imports(in text: String) -> Set<String> {
        let kinds: Set = ["struct", "class", "enum", "protocol", "func", "var", "let", "typealias", "actor"]
        let modifiers: Set = ["public", "package", "internal", "fileprivate", "private", "@preconcurrency", "@testable", "@_exported"]
        var found: Set<String> = []
        for line in text.split(separator: "\n") {
            var words = line.split(whereSeparator: \.isWhitespace)[...]
            while let word = words.first, modifiers.contains(String(word)) { words.removeFirst() }
            guard words.popFirst() == "import" else { continue }
            if let word = words.first, kinds.contains(String(word)) { words.removeFirst() }
            if let module = words.first?.split(separator: ".").first { found.insert(String(module)) }
        }
        return found
    }
}
