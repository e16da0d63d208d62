package import Bodies
package import JOSE
package import Notation

/// Text in columns, for people.
package struct Table {
    package struct Column<Row> {
        package let title: String
        /// In a table, where the title, which scripts read in CSV, says less to people.
        var heading: String?
        var fit = TableLayout.Fit()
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

        /// Lets a narrow terminal omit the column. Columns with a lower priority are omitted first.
        package func optional(priority: Int = 0) -> Column {
            var column: Column = self
            column.fit.priority = priority
            return column
        }

        package func preferring(width: Int) -> Column {
            var column: Column = self
            column.fit.preferredWidth = width
            return column
        }

        package func shortened(to form: TableLayout.ShortForm) -> Column {
            var column: Column = self
            column.fit.shortForm = form
            return column
        }

        /// Who made something: by name where it was done with a certificate.
        static func maker(_ maker: @escaping (Row) -> (name: String?, id: String)) -> Column {
            Column("MADE BY", heading: "CREATED BY") { row in
                let (name, id) = maker(row)
                return .string(name ?? (id.utf8.count == 64 ? String(id.prefix(12)) : id))
            }
        }
    }

    private let lines: [String]
    private let fits: [TableLayout.Fit]

    init<Row>(_ columns: [Column<Row>], rows: [Row]) { self.init(columns, lines: rows.map { Self.line(columns, $0) }) }

    init<Row>(_ columns: [Column<Row>], lines: [String]) {
        fits = columns.map(\.fit)
        self.lines = [columns.map { $0.heading ?? $0.title }.joined(separator: "\t")] + lines
    }

    /// The cells of a row, separated by tabs. A cell has no control characters.
    static func line<Row>(_ columns: [Column<Row>], _ row: Row) -> String { columns.map { cell($0.value(row)) }.joined(separator: "\t") }

    package var text: String { text(.plain) }

    /// - Parameter width: of the terminal; nil for no limit, as for a file.
    package func text(_ style: TextStyle, width: Int? = nil) -> String {
        TableLayout(lines, fits: fits, width: width).text { style.paint($0, .bold) }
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
