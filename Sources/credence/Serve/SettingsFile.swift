import Commands
import EventLoop
import Intake
import JOSE
import Notation
import YAMLSyntax

/// The file for `serve --config` and `init --preseed`: option names and values, as YAML or a JSON object.
///
/// Options are strings or lists of strings. A number or a date is therefore kept as written, and nothing is nested.
enum SettingsFile {
    static let bytesMax: Int = 64 * 1024
    private static let typographicQuotes: String = "\u{201C}\u{201D}\u{201E}\u{2018}\u{2019}\u{AB}"

    struct Failure: Error, Equatable, CustomStringConvertible {
        /// Starts at 1.
        let line: Int
        let column: Int
        let problem: String

        var description: String { "line \(line), column \(column): \(problem)" }

        init(line: Int, column: Int, problem: String) {
            self.line = line
            self.column = column
            self.problem = problem
        }

        fileprivate init(_ place: YAML.Place, _ problem: String) {
            self.init(line: place.line, column: place.column, problem: problem)
        }
    }

    static func read(_ path: String, names: [String]) throws(CommandFailure) -> JSONObject {
        do {
            return try parse(PlainText.of(try PrivateFile.read(path, bytesMax: bytesMax)), names: names)
        } catch {
            throw .usage("--config \(path): \(error)")
        }
    }

    /// - Parameter names: The valid option names.
    static func parse(_ text: String, names: [String]) throws -> JSONObject {
        let startsLikeJSON = text.first { !$0.isWhitespace } == "{"
        if startsLikeJSON, case .object(let object)? = try? JSON(parsing: text) {
            if let unknown = object.names.first(where: { !names.contains($0) }) {
                throw Failure(.start, explanation(of: unknown, names))
            }
            return object
        }
        do {
            return try object(of: text, names)
        } catch {
            // Text copied from a web page may contain characters that only look like spaces.
            // If the text also fails without them, the error of the original text is reported.
            let visible = PlainText.visible(text)
            guard visible != text, let object = try? object(of: visible, names) else { throw error }
            return object
        }
    }

    private static func object(of text: String, _ names: [String]) throws(Failure) -> JSONObject {
        let root: YAML?
        do {
            root = try YAML.document(text)
        } catch {
            throw Failure(error.place, error.problem + advice(on: text, line: error.place.line))
        }
        // A file with only comments and `---` parses as an empty string.
        guard let root, root.text != "" else { return JSONObject() }
        guard case .mapping(let pairs) = root.content else {
            throw Failure(root.place, "expected NAME: VALUE, with a space after the colon")
        }
        var object = JSONObject()
        for pair in pairs {
            let place = pair.key.place
            guard let name = pair.key.text else { throw Failure(place, "an option name must be a plain string") }
            guard names.contains(name) else { throw Failure(place, explanation(of: name, names)) }
            // `init` writes this option, and a script may append it again. The last value counts.
            let mayRepeat: Bool = name == ClusterCreation.option
            if object[name] != nil, !mayRepeat, let first = pairs.first(where: { $0.key.text == name }) {
                throw Failure(first.key.place, "\"\(name)\" is set twice, here and on line \(place.line)")
            }
            object[name] = try json(pair.value, of: name)
        }
        return object
    }

    private static func json(_ value: YAML, of name: String) throws(Failure) -> JSON {
        switch value.content {
        case .scalar(let text, let style): return try json(text, style, at: value.place)
        case .sequence(let sequence):
            var elements: [JSON] = []
            for element in sequence {
                guard case .scalar(let text, let style) = element.content else {
                    throw Failure(
                        element.place,
                        "\"\(name)\" must be a list of strings; put quotes around a value that starts with [ or {")
                }
                elements.append(try json(text, style, at: element.place))
            }
            return .array(elements)
        case .mapping:
            throw Failure(value.place, "\"\(name)\" must be a string or a list of strings, not a nested mapping")
        }
    }

    private static func json(_ text: String, _ style: YAML.Style, at place: YAML.Place) throws(Failure) -> JSON {
        guard !text.unicodeScalars.contains("\u{FFFD}") else {
            throw Failure(place, "the value is not valid UTF-8; save the file as UTF-8")
        }
        if let first = text.first, typographicQuotes.contains(first), text.count > 1 {
            throw Failure(place, "typographic quotes would become part of the value; use \" or ' instead")
        }
        switch style {
        // The final newline is part of the block syntax, not of the value.
        case .block: return .string(text.last?.isNewline == true ? String(text.dropLast()) : text)
        case .quoted: return .string(text)
        case .plain: break
        }
        return switch text {
        case "", "~", "null", "Null", "NULL": .null
        case "true", "True", "TRUE": true
        case "false", "False", "FALSE": false
        default: .string(text)
        }
    }

    /// Describes the position of an option's value in the file. Returns nil if the option is no longer there.
    static func place(of name: String, in path: String) -> String? {
        guard let bytes = try? PrivateFile.read(path, bytesMax: bytesMax),
            case .mapping(let pairs)? = try? YAML.document(PlainText.of(bytes))?.content
        else { return nil }
        return pairs.first { $0.key.text == name }?.value.place.description
    }

    /// The error message for an unknown option. It suggests a similar name if there is one.
    static func explanation(of unknown: String, _ names: [String]) -> String {
        let word = unknown.lowercased().replacing("_", with: "-")
        let nearest = names.min { EditDistance.between(word, $0) < EditDistance.between(word, $1) }
        let what = "unknown option \"\(Table.printable(unknown))\""
        if let nearest, EditDistance.between(word, nearest) <= EditDistance.tolerated(word) {
            return "\(what); did you mean \(nearest)?"
        }
        return "\(what); the options are \(names.joined(separator: ", "))"
    }

    /// Advice for the most common mistake, an unquoted value such as `listen: [::]:8443`.
    private static func advice(on text: String, line: Int) -> String {
        let lines = text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline)
        let thisAndPreviousLine = lines.dropFirst(max(0, line - 2)).prefix(2)
        guard thisAndPreviousLine.contains(where: valueStartsWithSyntax) else { return "" }
        return "; put quotes around a value that starts with a special character such as ["
    }

    private static func valueStartsWithSyntax(_ line: Substring) -> Bool {
        let value = line.drop { $0 != ":" }.dropFirst().drop { $0 == " " }
        guard let first = value.first else { return false }
        return "[{&*!|>%@`".contains(first)
    }
}
