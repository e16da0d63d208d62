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

    /// Whether a line of JSON shows the signs of a second layer of backslash escapes.
    static func isEscapedTwice(_ entry: JSONObject) -> Bool {
        if entry["subject"]?.stringValue?.utf8.contains(#"\\"#.utf8) == true { return true }
        let bytes: [UInt8] = JSON.array(["subject", "name", "metadata"].compactMap { entry[$0] }).encoded()
        guard bytes.contains(UInt8(ascii: "\\")) else { return false }
        return bytes.ranges(of: #"\\u"#.utf8).contains {
            UInt16(String(decoding: bytes[$0.upperBound...].prefix(4), as: UTF8.self), radix: 16) != nil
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
        guard text.hasPrefix("{") else {
            return .strings(
                text.utf8.split { $0 == 0x20 || $0 == UInt8(ascii: ",") }.map { String(decoding: $0, as: UTF8.self) })
        }
        // PostgreSQL writes an array as {one,"two"}.
        guard text.hasSuffix("}") else { throw unreadable }
        return .strings(
            try text.dropFirst().dropLast().split(separator: ",").map { (element) throws(JSONFieldError) in
                let name: Substring =
                    element.first == "\"" && element.last == "\"" ? element.dropFirst().dropLast() : element
                guard element != "NULL", !name.contains(where: "\"'{}\\".contains) else { throw unreadable }
                return String(name)
            })
    }
}
