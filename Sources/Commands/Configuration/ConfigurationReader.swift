import Intake
import JOSE
import Notation
import TrustStore
import YAMLSyntax

/// Reads a configuration file and checks everything that does not depend on a cluster.
struct ConfigurationReader {
    /// A file with the largest number of certificates that a cluster can hold is smaller than this.
    static let bytesMax: Int = 256 << 20
    /// Limits the memory for a large file, and how far YAML aliases can expand a small one.
    static let valuesMax: Int = 4_000_000

    /// A string counts as one more value for each block of this size.
    private static let textBytesPerValue: Int = 256

    /// One pair of a YAML mapping.
    private struct Pair {
        let name: String
        let value: YAML
    }

    /// An entry or a rule, with the line of each of its fields.
    private struct LocatedObject {
        let json: JSON
        let fieldPlaces: [String: FilePlace]
    }

    /// A top-level key with this prefix only holds anchors, as in Docker Compose.
    private static let extensionPrefix: String = "x-"
    private static let sectionNames: [String] =
        ["version", "manages", "settings"] + ResourceKind.allCases.map(\.rawValue)

    private let file: String
    private var problems: [ConfigurationProblem] = []
    private var requiresClientAudiences: Bool = false
    /// Those that no entry has taken.
    private var templateValues: [TemplateValue] = []
    /// How many more values may be read. An aliased value counts each time that it is used. The number is negative once
    /// the file has exceeded its limit.
    private var valuesLeft: Int

    /// The rest of the file is then skipped, because explaining millions of problems would take minutes.
    private var hasTooManyProblems: Bool { problems.count >= ConfigurationProblems.countedMax }

    /// - Parameter file: The name of the file in messages.
    static func read(_ text: String, named file: String = "file", valuesMax: Int = valuesMax)
        throws(ConfigurationProblems) -> TrustConfiguration
    {
        func problem(_ message: String, line: Int = 1) -> ConfigurationProblems {
            ConfigurationProblems(all: [
                ConfigurationProblem(place: FilePlace(file: file, line: line), message: message)
            ])
        }
        let root: YAML?
        do throws(YAML.Mistake) {
            root = try YAML.document(withoutSurrogateEscapes(text), valuesMax: valuesMax)
        } catch {
            throw problem(error.problem, line: error.place.line)
        }
        guard let root, !root.isNull else {
            throw problem("the file is empty; create one with `credence export`")
        }
        var reader = ConfigurationReader(file: file, valuesLeft: valuesMax)
        let configuration: TrustConfiguration = reader.configuration(root)
        guard reader.valuesLeft >= 0 else {
            throw problem("the file has more than \(valuesMax) values after its aliases are expanded")
        }
        guard reader.problems.isEmpty else { throw ConfigurationProblems(all: reader.problems) }
        return configuration
    }

    private mutating func configuration(_ root: YAML) -> TrustConfiguration {
        var result = TrustConfiguration()
        var patterns: [String]?
        let sections: [Pair] = pairs(root, "the file", names: Self.sectionNames, allowsExtensions: true)
        let hasImpliedGrants: Bool = sections.contains {
            $0.name == "version" && $0.value.text == String(TrustConfiguration.versionWithImpliedGrants)
        }
        for section in sections {
            let name = section.name
            let node = section.value
            if let kind = ResourceKind(rawValue: name) {
                let entries: [ConfigurationEntry] = elements(node, name).compactMap { entry(kind, $0) }
                problems += entries.compactMap(ConfigurationRules.problem(of:))
                result.entries[kind] = entries
                result.sectionPlaces[kind] = place(of: node)
            } else if name == "settings" {
                readSettings(node, into: &result)
            } else if name == "manages" {
                patterns = texts(node, name).texts
            } else if node.text != String(TrustConfiguration.formatVersion), !hasImpliedGrants {
                report(node, "version must be \(TrustConfiguration.formatVersion); a newer file needs a newer credence")
            }
        }
        for kind in result.entries.keys where hasImpliedGrants && !(kind == .clients && requiresClientAudiences) {
            for position in result[kind].indices { result.entries[kind]?[position].hasImpliedGrants = true }
        }
        if let patterns { limit(&result, to: patterns) }
        problems += templateValues.map(\.problem)
        return result
    }

    private mutating func limit(_ result: inout TrustConfiguration, to patterns: [String]) {
        result.managedNames = result.entries.mapValues { _ in patterns }
        for entry in ResourceKind.allCases.flatMap({ result[$0] }) where !result.manages(entry) {
            problems.append(
                ConfigurationProblem(place: entry.place, message: "\(entry.label) matches no pattern of manages"))
        }
    }

    private mutating func readSettings(_ section: YAML, into result: inout TrustConfiguration) {
        guard !section.isNull else { return }
        for setting in pairs(section, "settings", names: ClusterSetting.allCases.map(\.rawValue)) {
            let name = setting.name
            let node = setting.value
            // Exports of version 1 have this setting.
            guard name != ClusterSetting.clientAudiences.rawValue else {
                requiresClientAudiences = node.text == ClusterSettings.audienceRequired
                continue
            }
            guard !node.isBlank else {
                report(node, "\(name) has no value; set it, or remove the line to keep the current value")
                continue
            }
            result.settings[name] = value(node, name, Self.type(ofSetting: name))
            result.settingPlaces[name] = place(of: node)
        }
    }

    private static func type(ofSetting name: String) -> ResourceField.ValueType {
        switch ClusterSetting(rawValue: name)?.bounds {
        case .boolean: .boolean
        case .words(let words): .choice(words)
        case .issuer: .text
        default: name.contains("_seconds") ? .seconds : .integer
        }
    }

    private mutating func entry(_ kind: ResourceKind, _ node: YAML) -> ConfigurationEntry? {
        let valuesBefore: Int = templateValues.count
        defer { templateValues.removeSubrange(valuesBefore...) }
        guard let object = object(node, "each \(kind.noun)", kind.fields) else { return nil }
        var entry = ConfigurationEntry(kind, object.json)
        entry.place = place(of: node)
        entry.fieldPlaces = object.fieldPlaces
        entry.templateValues = Array(templateValues[valuesBefore...])
        return entry
    }

    /// Returns nil after reporting a problem with any field.
    private mutating func object(_ node: YAML, _ what: String, _ fields: [ResourceField]) -> LocatedObject? {
        guard !hasTooManyProblems else { return nil }
        let problemsBefore: Int = problems.count
        var object = JSONObject()
        var places: [String: FilePlace] = [:]
        for pair in pairs(node, what, names: fields.map(\.name)) {
            let name = pair.name
            let child = pair.value
            guard let field = fields.first(where: { $0.name == name }) else { continue }
            if child.isBlank, field.defaultGrantsMore {
                report(
                    child,
                    "\(name) has no value, and its default can grant more access; give it the value that you mean")
                continue
            }
            // A template loop without results leaves no value, which must not remove every rule.
            guard !child.isNull || field.type == .rules else { continue }
            object[name] = value(child, name, field.type)
            places[name] = place(of: child)
        }
        // `pairs` has already reported a node that is not a mapping.
        guard case .mapping = node.content else { return nil }
        for field in fields where field.defaultValue == nil && places[field.name] == nil {
            report(node, "\(what) needs the field \(field.name)")
        }
        guard problems.count == problemsBefore else { return nil }
        return LocatedObject(json: .object(object), fieldPlaces: places)
    }

    private mutating func value(_ node: YAML, _ name: String, _ type: ResourceField.ValueType) -> JSON? {
        switch type {
        case .texts, .orderedTexts: return texts(node, name)
        case .claims:
            return Self.object(
                pairs(node, name, names: nil).map { ($0.name, texts($0.value, $0.name, isCondition: true)) })
        case .rules: return rules(node)
        case .object: return typedObject(node, name)
        case .publicKeys: return publicKeys(node)
        case .text, .boolean, .integer, .seconds, .choice, .certificate, .certificateBundle:
            guard let text = text(node, name) else { return nil }
            do throws(CommandFailure) {
                return try ConfigurationScalar.read(text, name, type)
            } catch {
                report(node, error.message)
                return nil
            }
        }
    }

    private mutating func rules(_ list: YAML) -> JSON {
        var rules: [JSON] = []
        var names: Set<String> = []
        for node in elements(list, "rules") {
            guard let rule = object(node, "each rule", ResourceKind.ruleFields) else { continue }
            if !names.insert(rule.json["name"]?.stringValue ?? "").inserted {
                report(node, "an earlier rule has the same name")
            }
            if let flaw = ConfigurationRules.flaw(inRule: rule.json) {
                problems.append(
                    ConfigurationProblem(place: rule.fieldPlaces[flaw.field] ?? place(of: node), message: flaw.message))
            }
            rules.append(rule.json)
        }
        return .array(rules)
    }

    private mutating func publicKeys(_ node: YAML) -> JSON? {
        do throws(PublicKeyFile.Flaw) {
            let file: PublicKeyFile
            if let text = node.text {
                file = try PublicKeyFile(Array(text.utf8))
            } else {
                file = try PublicKeyFile(untyped(node))
            }
            if let reason = file.leftOut.first { report(node, "keys cannot be used: \(Table.printable(reason))") }
            return file.json
        } catch {
            report(node, "keys cannot be used: \(Table.printable("\(error)"))")
            return nil
        }
    }

    /// The members of a public JWK are strings and lists of strings.
    private mutating func untyped(_ node: YAML) -> JSON {
        switch node.content {
        case .scalar(let text, _): .string(text)
        case .sequence: .array(elements(node, "keys").map { untyped($0) })
        case .mapping: Self.object(pairs(node, "keys", names: nil).map { ($0.name, untyped($0.value)) })
        }
    }

    private mutating func typedObject(_ node: YAML, _ name: String) -> JSON {
        Self.object(pairs(node, name, names: nil).map { ($0.name, typed($0.value, name)) })
    }

    /// An unquoted number, boolean or null keeps its type. Every other scalar is a string.
    private mutating func typed(_ node: YAML, _ name: String) -> JSON {
        switch node.content {
        case .mapping: return typedObject(node, name)
        case .sequence: return .array(elements(node, name).map { typed($0, name) })
        case .scalar(_, let style):
            guard !node.isNull, let text: String = text(node, name) else { return .null }
            guard style == .plain, let value = try? JSON(parsing: text.lowercased()) else { return .string(text) }
            return value
        }
    }

    /// The names are already unique, and checking that again would take quadratic time.
    private static func object(_ pairs: [(String, JSON)]) -> JSON {
        .object(JSONObject(uniqueMembers: pairs.map(JSONObject.Member.init)))
    }

    // MARK: Nodes

    private func place(of node: YAML) -> FilePlace { FilePlace(file: file, line: node.place.line) }

    /// - Parameter isCondition: Whether the value is compared with a claim.
    private mutating func text(_ node: YAML, _ name: String, isCondition: Bool = false) -> String? {
        guard let text = node.text else {
            report(node, "\(Table.printable(name)) must be a string; put quotes around a value that starts with [ or {")
            return nil
        }
        valuesLeft -= text.utf8.count / Self.textBytesPerValue
        guard valuesLeft >= 0 else { return nil }
        // An editor writes this character for what it could not decode.
        if text.unicodeScalars.contains("\u{FFFD}") {
            report(node, "the value is not valid UTF-8; save the file as UTF-8")
        }
        if name != "description", let value = TemplateValue(node, at: place(of: node), isCondition: isCondition) {
            templateValues.append(value)
        }
        return isCondition && node.isBoolean ? text.lowercased() : text
    }

    /// A single string is read as a list with one element.
    private mutating func texts(_ node: YAML, _ name: String, isCondition: Bool = false) -> JSON {
        var nodes = [node]
        if node.text == nil || node.isNull { nodes = elements(node, name) }
        var strings: [String] = []
        for element in nodes where !hasTooManyProblems {
            if element.isNull { report(element, "an element of \(Table.printable(name)) has no value") }
            if let string = text(element, name, isCondition: isCondition) { strings.append(string) }
        }
        return .strings(strings)
    }

    private mutating func elements(_ node: YAML, _ name: String) -> [YAML] {
        guard case .sequence(let elements) = node.content else {
            report(node, "\(Table.printable(name)) must be a list; write [] for an empty one")
            return []
        }
        valuesLeft -= elements.count
        return valuesLeft < 0 ? [] : elements
    }

    /// Returns the pairs of a mapping, including those from a merge key (`<<`). Unknown and repeated keys are reported
    /// and left out.
    ///
    /// - Parameter names: The allowed keys, or nil if any key is allowed.
    private mutating func pairs(_ node: YAML, _ what: String, names: [String]?, allowsExtensions: Bool = false)
        -> [Pair]
    {
        guard case .mapping(let pairs) = node.content else {
            report(node, "\(what) must consist of NAME: VALUE pairs, with a space after the colon")
            return []
        }
        valuesLeft -= pairs.count
        guard valuesLeft >= 0 else { return [] }
        var seen: Set<String> = []
        var merged: [Pair] = []
        var own: [Pair] = []
        for pair in pairs {
            guard !hasTooManyProblems, let name = text(pair.key, "a field name") else { continue }
            if allowsExtensions, name.hasPrefix(Self.extensionPrefix) { continue }
            if let names, !names.contains(name), !pair.key.isMergeKey {
                report(pair.key, Self.explanation(ofUnknown: name, among: names))
            } else if !seen.insert(name).inserted {
                report(pair.key, "\"\(Table.printable(name))\" is set twice")
            } else if pair.key.isMergeKey {
                merged = mergedPairs(pair.value, names: names)
            } else {
                own.append(Pair(name: name, value: pair.value))
            }
        }
        // A mapping's own keys take precedence over merged ones, and an earlier merged mapping over a later one.
        return own + merged.filter { seen.insert($0.name).inserted }
    }

    /// - Parameter node: The value of a merge key, which is a mapping or a list of mappings.
    private mutating func mergedPairs(_ node: YAML, names: [String]?) -> [Pair] {
        let sources: [YAML] = if case .sequence = node.content { elements(node, "<<") } else { [node] }
        return sources.flatMap { pairs($0, "the value of <<", names: names) }
    }

    private static func explanation(ofUnknown name: String, among names: [String]) -> String {
        let word = String(name.prefix(64))
        let start: String = "unknown field \"\(Table.printable(word))\""
        if let nearest = names.min(by: { EditDistance.between(word, $0) < EditDistance.between(word, $1) }),
            EditDistance.between(word, nearest) <= EditDistance.tolerated(word)
        {
            return "\(start); did you mean \(nearest)?"
        }
        return "\(start); the fields are \(names.joined(separator: ", "))"
    }

    private mutating func report(_ node: YAML, _ message: String) {
        let text: String = node.isTemplateExpression ? "the value \(TemplateValue.unfilled)" : message
        problems.append(ConfigurationProblem(place: place(of: node), message: text))
    }
}

extension YAML {
    fileprivate var isMergeKey: Bool { content == .scalar("<<", .plain) }

    /// What a template leaves of an unset variable, with or without quotes around it.
    fileprivate var isBlank: Bool { isNull || text?.allSatisfy(\.isWhitespace) == true }

    /// YAML reads an unquoted `{{ name }}` as a mapping whose key is a mapping.
    fileprivate var isTemplateExpression: Bool {
        guard case .mapping(let pairs) = content, case .mapping? = pairs.first?.key.content else { return false }
        return true
    }

    fileprivate var isBoolean: Bool {
        if case .scalar(let text, .plain) = content { Bool(text.lowercased()) != nil } else { false }
    }

    fileprivate var isNull: Bool {
        if case .scalar(let text, .plain) = content { ["", "~", "null", "Null", "NULL"].contains(text) } else { false }
    }
}
