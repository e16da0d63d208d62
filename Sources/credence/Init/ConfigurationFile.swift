import Commands
import EventLoop
import Intake
import JOSE

/// The configuration of `serve`, as `init` writes it: what stands there stays, and what is missing is added at its end.
struct ConfigurationFile {
    let path: String

    /// The options of `serve` in this file, which need not exist, and in the environment.
    func sources(ignoring: Set<String> = []) throws(CommandFailure) -> OptionSources {
        try OptionSources(file: PrivateFile.exists(path) ? path : nil, ignoring: ignoring)
    }

    /// The whole text with these options in it.
    func adding(_ options: [(name: String, value: String)]) throws(CommandFailure) -> String {
        guard PrivateFile.exists(path) else { return Self.head + lines(options) }
        let text: String
        do {
            text = try PlainText.of(try PrivateFile.read(path, bytesMax: SettingsFile.bytesMax))
        } catch {
            throw .refused("cannot read \(path): \(error)")
        }
        let present = try SettingsFile.read(path, names: OptionSources.names)
        var missing: [(name: String, value: String)] = []
        for option in options {
            guard let value = present[option.name] else {
                missing.append(option)
                continue
            }
            guard Self.text(of: value) == option.value else {
                throw .refused(
                    "\(path) already sets \(option.name) to a different value (\(Table.printable(Self.text(of: value) ?? "none"))); "
                        + "remove that line to use \(Table.printable(option.value)), or omit the option to keep it")
            }
        }
        guard !missing.isEmpty else { return text }
        guard let whole = Self.appending(lines(missing), to: text) else {
            throw .refused("cannot append options to \(path) because of its format; add these lines manually:\n" + lines(missing))
        }
        return whole
    }

    func contains(exactly text: String) -> Bool {
        (try? PlainText.of(PrivateFile.read(path, bytesMax: SettingsFile.bytesMax))) == text
    }

    /// Returns the text with `create-cluster: false`. Returns nil if it has another value, or cannot be extended.
    static func forbiddingCreation(in text: String) -> String? {
        let value: JSON? = (try? SettingsFile.parse(text, names: OptionSources.names))?[ClusterCreation.option]
        guard let value, value != .null else {
            return appending("# A lost data directory must not become a new, empty cluster.\n\(ClusterCreation.option): false\n", to: text)
        }
        return (try? ClusterCreation(Self.text(of: value))) == .never ? text : nil
    }

    private static func appending(_ lines: String, to text: String) -> String? {
        let whole = text + (text.last?.isNewline ?? true ? "\n" : "\n\n") + lines
        // Behind JSON, or the mark that ends a document, nothing can be added.
        return (try? SettingsFile.parse(whole, names: OptionSources.names)) == nil ? nil : whole
    }

    func write(_ text: String, otherwise advice: String = "The member was initialized; start it with the options that you passed to this command") throws(CommandFailure) {
        let directory = FilePaths.directory(of: path)
        do throws(FileError) {
            if !directory.isEmpty { try PrivateFile.makeDirectory(directory) }
            try PrivateFile.write(Array(text.utf8), to: path, mode: 0o644)
        } catch {
            throw .refused("cannot write \(path): \(error). \(advice)")
        }
    }

    private static let head = "# Options of this member, read by `credence serve --config`. See credence-serve(1).\n"

    /// The options whose value is a list. `init` handles it as text with commas.
    static let listOptions: Set<String> = ["peer", "service-address"]

    /// A list is its elements with commas, and a truth value is its word.
    private static func text(of value: JSON) -> String? {
        switch value {
        case .string(let text): text
        case .bool(let flag): flag ? "true" : "false"
        case .integer(let number): String(number)
        case .array(let elements): elements.compactMap(text).joined(separator: ",")
        default: nil
        }
    }

    private func lines(_ options: [(name: String, value: String)]) -> String {
        options.map { option in
            guard Self.listOptions.contains(option.name) else { return "\(option.name): \(Self.scalar(option.value))\n" }
            let elements = option.value.split(separator: ",").map { Self.scalar(String($0)) }
            return "\(option.name): [\(elements.joined(separator: ", "))]\n"
        }.joined()
    }

    /// JSON's strings are YAML's too.
    private static func scalar(_ text: String) -> String {
        text == "true" || text == "false" ? text : JSON.string(text).encodedString
    }
}
