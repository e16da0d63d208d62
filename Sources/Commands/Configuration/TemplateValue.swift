import JOSE
import Notation
import YAMLSyntax

/// A value that a template tool has probably left unfilled, or has written in its own notation.
///
/// It is an error unless the resource already has it in the cluster, because an export must stay readable.
struct TemplateValue: Sendable {
    let text: String
    let place: FilePlace
    private let advice: String

    static let unfilled: String = "looks like a template variable that was not filled in"
    /// How Python, JavaScript and Ruby print a missing value.
    static let missingValues: Set<String> = ["None", "undefined", "nil"]
    /// Only YAML 1.1 reads these as booleans.
    private static let ambiguousBooleans: Set<String> = ["yes", "no", "on", "off"]

    /// - Parameter isCondition: Whether the value is compared with a claim.
    init?(_ node: YAML, at place: FilePlace, isCondition: Bool) {
        guard case .scalar(let text, let style) = node.content else { return nil }
        let isPlain: Bool = style == .plain
        if Self.hasPlaceholder(text) || (isCondition && text.isEmpty) {
            advice = Self.unfilled + "; if you mean this value, set it through the CLI or the API first"
        } else if isPlain, Self.missingValues.contains(text) {
            advice = Self.unfilled + "; if you mean this word, put quotes around it"
        } else if isPlain, isCondition, Self.ambiguousBooleans.contains(text.lowercased()) {
            advice = "can be a boolean or a word; write true or false, or put quotes around the word"
        } else if isPlain, isCondition, text.contains("e+"), Double(text) != nil {
            // Helm writes a large ID in this form.
            advice = "is a number with an exponent, which matches no ID; write all of its digits"
        } else {
            return nil
        }
        self.text = text
        self.place = place
    }

    var problem: ConfigurationProblem {
        ConfigurationProblem(place: place, message: "\"\(Table.printable(String(text.prefix(64))))\" \(advice)")
    }

    /// Whether this entry of the cluster has the value.
    func isStored(in entry: ConfigurationEntry) -> Bool {
        ConfigurationText.withoutDefaults(entry.values, entry.kind.fields).encodedString.contains(
            JSON.string(text).encodedString)
    }

    private static func hasPlaceholder(_ text: String) -> Bool {
        guard "${<".utf8.contains(where: { text.utf8.span.firstIndex(of: $0, from: 0) != nil }) else { return false }
        let hasVariable: Bool = zip(text, text.dropFirst()).contains {
            $0 == "$" && ($1.isUppercase || "{(".contains($1))
        }
        return hasVariable || ["{{", "<no value>", "<nil>"].contains { text.contains($0) }
    }
}
