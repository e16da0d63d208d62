import EventLoop
import Intake
import JOSE
import Yams

/// What `serve --config` and `init --preseed` name: names and their values, in YAML or as a JSON object.
///
/// Options are texts and lists of texts, so a number or a date is the text that it is written as, and nothing is nested.
enum SettingsFile {
    static let bytesMax = 64 * 1024

    struct Failure: Error, Equatable, CustomStringConvertible {
        /// Counted from 1.
        let line: Int
        let column: Int
        let problem: String

        var description: String { "line \(line), column \(column): \(problem)" }

        init(line: Int, column: Int, problem: String) {
            self.line = line
            self.column = column
            self.problem = problem
        }

        fileprivate init(_ place: Mark?, _ problem: String) {
            line = max(1, place?.line ?? 1)
            column = max(1, place?.column ?? 1)
            self.problem = problem
        }
    }

    static func read(_ path: String, names: [String]) throws(CommandFailure) -> JSONObject {
        do {
            return try parse(PlainText.of(try PrivateFile.read(path, bytesMax: bytesMax)), names: names)
        } catch {
            throw .usage("--config \(path): \(error)")
        }
    }

    /// - Parameter names: the options that there are.
    static func parse(_ text: String, names: [String]) throws -> JSONObject {
        if text.first(where: { !$0.isWhitespace }) == "{", let json = try? JSON(parsing: text),
            case .object(let object) = json
        {
            if let unknown = object.names.first(where: { !names.contains($0) }) {
                throw Failure(nil, explanation(of: unknown, names))
            }
            return object
        }
        do {
            return try object(of: text, names)
        } catch {
            // Copied from a web page, perhaps: blanks that are none.
            let visible = PlainText.visible(text)
            guard visible != text, let object = try? object(of: visible, names) else { throw error }
            return object
        }
    }

    private static func object(of text: String, _ names: [String]) throws(Failure) -> JSONObject {
        let root: Node?
        do {
            root = try Yams.compose(yaml: text)
        } catch {
            throw Failure(error, in: text)
        }
        guard let root else { return JSONObject() }
        guard case .mapping(let mapping) = root else {
            // A file of comments and a line of hyphens.
            if case .scalar(let scalar) = root, scalar.string.isEmpty { return JSONObject() }
            throw Failure(root.mark, "write NAME: VALUE, with a blank behind the colon")
        }
        var object = JSONObject()
        for (key, value) in mapping {
            guard case .scalar(let name) = key else { throw Failure(key.mark, "an option's name is a word") }
            guard names.contains(name.string) else { throw Failure(name.mark, explanation(of: name.string, names)) }
            guard object[name.string] == nil else { throw Failure(name.mark, "\"\(name.string)\" is given twice") }
            object[name.string] = try json(value, of: name)
        }
        return object
    }

    private static func json(_ value: Node, of name: Node.Scalar) throws(Failure) -> JSON {
        switch value {
        case .scalar(let scalar): return try json(scalar)
        case .sequence(let sequence):
            var elements: [JSON] = []
            for element in sequence {
                guard case .scalar(let scalar) = element else {
                    throw Failure(
                        element.mark, "\"\(name.string)\" is a list of texts; text that begins with [ or { needs quotes"
                    )
                }
                elements.append(try json(scalar))
            }
            return .array(elements)
        case .mapping, .alias:
            throw Failure(
                value.mark ?? name.mark, "\"\(name.string)\" is a text or a list of texts, and nothing stands below it")
        }
    }

    private static func json(_ scalar: Node.Scalar) throws(Failure) -> JSON {
        let text = scalar.string
        guard !text.unicodeScalars.contains("\u{FFFD}") else {
            throw Failure(scalar.mark, "this text is not in UTF-8; save the file as UTF-8")
        }
        if let first = text.first, "\u{201C}\u{201D}\u{201E}\u{2018}\u{2019}\u{AB}".contains(first), text.count > 1 {
            throw Failure(scalar.mark, "these quotes are typographic, and would be part of the value: write \" or '")
        }
        switch scalar.style {
        // Its last line end belongs to the way of writing it.
        case .literal, .folded: return .string(text.last?.isNewline == true ? String(text.dropLast()) : text)
        case .singleQuoted, .doubleQuoted: return .string(text)
        case .any, .plain: break
        }
        return switch text {
        case "", "~", "null", "Null", "NULL": .null
        case "true", "True", "TRUE": true
        case "false", "False", "FALSE": false
        default: .string(text)
        }
    }

    /// In words; nil for what is not there any more, and for JSON.
    static func place(of name: String, in path: String) -> String? {
        guard let bytes = try? PrivateFile.read(path, bytesMax: bytesMax),
            case .mapping(let mapping)? = try? Yams.compose(yaml: PlainText.of(bytes)),
            let mark = mapping.first(where: { $0.key.string == name })?.value.mark
        else { return nil }
        return "line \(mark.line), column \(mark.column)"
    }

    /// With the name that was meant, if there is one like it.
    static func explanation(of unknown: String, _ names: [String]) -> String {
        let word = unknown.lowercased().replacing("_", with: "-")
        let nearest = names.min { EditDistance.between(word, $0) < EditDistance.between(word, $1) }
        let what = "there is no option \"\(Table.printable(unknown))\""
        if let nearest, EditDistance.between(word, nearest) <= EditDistance.tolerated(word) {
            return "\(what); did you mean \(nearest)?"
        }
        return "\(what); there are \(names.joined(separator: ", "))"
    }
}

extension SettingsFile.Failure {
    fileprivate init(_ error: any Error, in text: String) {
        switch error as? YamlError {
        case .scanner(_, let problem, let mark, _)?, .parser(_, let problem, let mark, _)?,
            .composer(_, let problem, let mark, _)?:
            self.init(mark, problem + Self.advice(on: text, mark))
        case .duplicatedKeysInMapping(let names, let context)?:
            self.init(
                context.mark, "\(names.map { "\"\(Table.printable($0))\"" }.joined(separator: ", ")) is given twice")
        case .reader(let problem, let offset, _, _)?:
            let before = text.utf8.prefix(offset ?? 0)
            self.init(line: before.count { $0 == UInt8(ascii: "\n") } + 1, column: 1, problem: problem)
        default: self.init(nil, "it is no YAML")
        }
    }

    /// The commonest mistake: `listen: [::]:8443`.
    private static func advice(on text: String, _ mark: Mark) -> String {
        let lines = text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline)
        let near = lines.dropFirst(max(0, mark.line - 2)).prefix(2)
        let isOpen = near.contains { line in
            let value = line.drop { $0 != ":" }.dropFirst().drop { $0 == " " }
            return value.first.map { "[{&*!|>%@`".contains($0) } ?? false
        }
        return isOpen ? "; a text that begins with a sign such as [ needs quotes" : ""
    }
}
