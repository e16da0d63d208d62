internal import Intake
internal import JOSE

/// Converts the forms in which databases export a value to the types of `APIKeyEntry`.
enum ExportedValue {
    /// Returns nil if the value needs no conversion.
    static func converted(_ value: JSON, in column: String) throws(JSONFieldError) -> JSON? {
        switch (value, column) {
        case (.integer(let number), "subject"), (.integer(let number), "name"): .string(String(number))
        case (.string(let text), "metadata"): try? JSON(parsing: text)
        case (.string(let text), "scopes"), (.string(let text), "audience"): try list(text, in: column)
        default: nil
        }
    }

    private static func list(_ text: String, in column: String) throws(JSONFieldError) -> JSON {
        guard let list: JSON = list(text) else {
            throw JSONFieldError(
                field: column,
                "must be names separated by spaces or commas, or a JSON or PostgreSQL array of names; convert objects, nested lists and nulls in the query"
            )
        }
        return list
    }

    /// Returns nil if the text has none of the supported forms.
    private static func list(_ text: String) -> JSON? {
        if text.hasPrefix("[") { return try? JSON(parsing: text) }
        if text == "null" { return nil }

        // A name such as `{tenant}:read` begins with a brace too.
        let beginsWithPlaceholder: Bool = text.utf8.contains(UInt8(ascii: "}")) && !text.hasSuffix("}")
        if text.hasPrefix("{"), !beginsWithPlaceholder { return names(inPostgreSQLArray: text).map(JSON.strings) }

        let words = text.utf8.split { $0 == UInt8(ascii: " ") || $0 == UInt8(ascii: ",") }
        return .strings(words.map { String(decoding: $0, as: UTF8.self) })
    }

    /// PostgreSQL writes an array as `{one,"two"}`, and ignores spaces around the elements.
    ///
    /// Returns nil for an array that is incomplete or nested, or that has a null or an escaped character.
    private static func names(inPostgreSQLArray text: String) -> [String]? {
        guard text.hasSuffix("}") else { return nil }
        var names: [String] = []
        for part in text.dropFirst().dropLast().split(separator: ",") {
            let element: String = PlainText.trimmed(String(part))
            let isQuoted = element.first == "\"" && element.last == "\""
            if isQuoted {
                let name = String(element.dropFirst().dropLast())
                guard !name.contains(where: "\"\\".contains) else { return nil }
                names.append(name)
            } else {
                guard element != "NULL", element.first != "'", !element.contains(where: "\"{}\\".contains) else {
                    return nil
                }
                // PostgreSQL would have quoted a name with a space.
                names += element.split(separator: " ").map(String.init)
            }
        }
        return names
    }
}
