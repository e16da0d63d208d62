package import Bodies
package import JOSE
import Notation

/// Text in columns, for people.
package struct Table {
    package struct Column<Row> {
        package let title: String
        /// In a table, where the title, which scripts read in CSV, says less to people.
        var heading: String?
        package let value: (Row) -> JSON?

        package init(_ title: String, heading: String? = nil, _ value: @escaping (Row) -> JSON?) {
            self.title = title
            self.heading = heading
            self.value = value
        }

        package init(_ title: String, _ member: String, heading: String? = nil) where Row == JSON {
            self.init(title, heading: heading) { $0[member] }
        }

        package init<Item>(_ title: String, _ field: KeyPath<Item, some NamedField>, heading: String? = nil) where Row == Body<Item> {
            self.init(title, heading: heading) { $0[field] }
        }

        /// Who made something: by name where it was done with a certificate.
        static func maker(_ maker: @escaping (Row) -> (name: String?, id: String)) -> Column {
            Column("MADE BY", heading: "CREATED BY") { row in
                let (name, id) = maker(row)
                return .string(name ?? (id.utf8.count == 64 ? String(id.prefix(12)) : id))
            }
        }
    }

    private let lines: [[String]]

    init<Row>(_ columns: [Column<Row>], rows: [Row]) { self.init(columns, lines: rows.map { Self.line(columns, $0) }) }

    init<Row>(_ columns: [Column<Row>], lines: [String]) {
        let cells: [[String]] = lines.map { $0.utf8.split(separator: 0x09, omittingEmptySubsequences: false).map { String(Substring($0)) } }
        self.lines = [columns.map { $0.heading ?? $0.title }] + cells
    }

    /// The cells of a row, separated by tabs. A cell has no control characters.
    static func line<Row>(_ columns: [Column<Row>], _ row: Row) -> String { columns.map { cell($0.value(row)) }.joined(separator: "\t") }

    package var text: String { text(.plain) }

    /// - Parameter width: of the terminal; nil for no limit, as for a file.
    package func text(_ style: TextStyle, width: Int? = nil) -> String {
        let natural = lines[0].indices.map { column in lines.map { $0[column].count }.max() ?? 0 }
        let isText = lines[0].indices.map { column in lines.dropFirst().contains { $0[column].contains { $0 == " " || $0 == "," } } }
        let widths = width.map { Self.fitted(natural, isText, into: $0) } ?? natural
        return lines.enumerated().flatMap { number, line in
            let cells = zip(line, widths).map { Self.wrapped($0, $1) }
            return (0..<(cells.map(\.count).max() ?? 1)).map { row in
                let texts = cells.map { $0.count > row ? $0[row] : "" }
                let padded = zip(texts, widths).map { $0 + String(repeating: " ", count: max(0, $1 - $0.count)) }.joined(separator: "  ")
                // No spaces at the end of a line: they get in the way of whoever copies it.
                let text = String(padded.reversed().drop { $0 == " " }.reversed())
                return number == 0 ? style.paint(text, .bold) : text
            }
        }.joined(separator: "\n")
    }

    private static let widthMin = 12
    private static let gap = 2

    /// Text gives way first, the longest most, so that ids stay in one piece for whoever copies them.
    private static func fitted(_ widths: [Int], _ isText: [Bool], into width: Int) -> [Int] {
        let room = width - gap * (widths.count - 1)
        var fitted = widths
        for givesWay in [isText, widths.map { _ in true }] {
            var cap = widths.max() ?? 0
            while cap > widthMin, fitted.reduce(0, +) > room {
                cap -= 1
                fitted = zip(fitted, givesWay).map { $1 ? min($0, cap) : $0 }
            }
        }
        return fitted
    }

    /// Broken between words where there are any.
    private static func wrapped(_ text: String, _ width: Int) -> [String] {
        guard text.count > width else { return [text] }
        var lines: [String] = []
        var rest = text[...]
        while rest.count > width {
            let room = rest.prefix(width + 1)
            let end = room.lastIndex { $0 == " " } ?? room.dropLast().lastIndex { $0 == "," }.map(rest.index(after:)) ?? rest.index(rest.startIndex, offsetBy: width)
            let cut = end == rest.startIndex ? rest.index(rest.startIndex, offsetBy: width) : end
            lines.append(String(rest[..<cut]))
            rest = rest[cut...].drop { $0 == " " }
        }
        return lines + (rest.isEmpty ? [] : [String(rest)])
    }

    package static func lines(of object: JSON) -> String {
        let members = object.objectValue?.members ?? []
        let width = members.map(\.name.count).max() ?? 0
        return members.map { member in
            // Of several lines, as PEM is: below its name, ready to be copied.
            if case .string(let text) = member.value, text.contains("\n") { return ([member.name] + text.split(separator: "\n").map { printable(String($0)) }).joined(separator: "\n") }
            return member.name + String(repeating: " ", count: width - member.name.count + 2) + cell(member.value)
        }.joined(separator: "\n")
    }

    /// What came from the cluster may hold anything; a control character must not reach the terminal.
    package static func cell(_ value: JSON?) -> String {
        switch value {
        case nil, .null: "-"
        case .string(let text): printable(text)
        case .bool(let flag): flag ? "yes" : "no"
        case .array(let elements): elements.isEmpty ? "-" : elements.map { cell($0) }.joined(separator: ",")
        case let other?: printable(other.encodedString)
        }
    }

    package static func printable(_ text: String) -> String { PrintableText.of(text) }
}
