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
        var unreadable: JSONFieldError {
            JSONFieldError(
                field: column,
                "must be names separated by spaces or commas, or a JSON or PostgreSQL array of names; convert objects, nested lists and nulls in the query"
            )
        }
        if text.hasPrefix("[") {
            guard let list = try? JSON(parsing: text) else { throw unreadable }
            return list
        }
        guard text != "null" else { throw unreadable }
        let beginsWithPlaceholder: Bool = text.utf8.contains(UInt8(ascii: "}")) && !text.hasSuffix("}")
        guard text.hasPrefix("{"), !beginsWithPlaceholder else {
            return .strings(
                text.utf8.split { $0 == 0x20 || $0 == UInt8(ascii: ",") }.map { String(decoding: $0, as: UTF8.self) })
        }
        // PostgreSQL writes an array as {one,"two"}, and ignores spaces around the elements.
        guard text.hasSuffix("}") else { throw unreadable }
        var names: [String] = []
        for part in text.dropFirst().dropLast().split(separator: ",") {
            let element: String = PlainText.trimmed(String(part))
            if element.first == "\"", element.last == "\"" {
                let name = String(element.dropFirst().dropLast())
                guard !name.contains(where: "\"\\".contains) else { throw unreadable }
                names.append(name)
            } else {
                guard element != "NULL", element.first != "'", !element.contains(where: "\"{}\\".contains) else {
                    throw unreadable
                }
                // PostgreSQL would have quoted a name with a space.
                names += element.split(separator: " ").map(String.init)
            }
        }
        return .strings(names)
    }
}
