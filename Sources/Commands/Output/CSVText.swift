import Intake
package import JOSE

/// Values as RFC 4180 has them: a line of names, then one line a row. Lines end with a line feed, as tools of Unix want it.
package enum CSVText {
    /// The names are those of the table, in lower case and with underscores.
    package static func of<Row>(_ columns: [Table.Column<Row>], rows: [Row]) -> String {
        let names = columns.map { CSVCell.of(.string($0.title.lowercased().replacing(" ", with: "_"))) }
        return lines([names] + rows.map { row in columns.map { CSVCell.of($0.value(row)) } })
    }

    /// An object is one row, a list of objects one row each with the names that any of them has; anything else is one cell.
    package static func of(_ value: JSON) -> String {
        switch value {
        case .object(let object): lines([object.names.map { CSVCell.of(.string($0)) }, object.members.map { CSVCell.of($0.value) }])
        case .array(let rows):
            if rows.allSatisfy({ $0.objectValue != nil }) { table(rows) } else { lines(rows.map { [CSVCell.of($0)] }) }
        default: CSVCell.of(value)
        }
    }

    private static func table(_ rows: [JSON]) -> String {
        var names: [String] = []
        for row in rows { for name in row.objectValue?.names ?? [] where !names.contains(name) { names.append(name) } }
        return lines([names.map { CSVCell.of(.string($0)) }] + rows.map { row in names.map { CSVCell.of(row[$0]) } })
    }

    private static func lines(_ rows: [[String]]) -> String {
        rows.map { $0.joined(separator: ",") }.joined(separator: "\n")
    }
}
