package import ArgumentParser
package import Bodies
package import JOSE

package enum OutputFormat: String, ExpressibleByArgument, CaseIterable {
    case table, json, yaml, csv
}

extension OutputFormat {
    /// kubectl and the cloud providers' CLIs have the other two names.
    package static var optionNames: NameSpecification { [.customLong("format"), .customShort("o", allowingJoined: true), .customLong("output")] }

    /// Scripts may parse any other output, so only this one can change between releases.
    package var isTableOnTerminal: Bool { self == .table && Terminal.isOutputTerminal }

    /// The whole value for a program to read; nil for `table`, which is for people.
    package func text(of value: JSON) -> String? {
        switch self {
        case .table: nil
        case .json: value.encodedString
        case .yaml: BlockYAML.of(value)
        case .csv: CSVText.of(value)
        }
    }

    /// A list of objects, as it came or as a table of some of their members.
    package func show(_ list: JSON, columns: [Table.Column<JSON>]) { show(list, rows: list.arrayValue ?? [], columns) }

    package func show<Item>(_ items: [Body<Item>], columns: [Table.Column<Body<Item>>]) { show(items.json(), rows: items, columns) }

    private func show<Row>(_ list: JSON, rows: [Row], _ columns: [Table.Column<Row>]) {
        switch self {
        case .csv: Terminal.out(CSVText.of(columns, rows: rows))
        case .json, .yaml: Terminal.out(text(of: list) ?? "")
        case .table: Terminal.out(Table(columns, rows: rows).text(Terminal.outputStyle, width: Terminal.outputWidth))
        }
    }

    /// One object, as it came or one member per line.
    package func show(_ object: JSON) {
        Terminal.out(text(of: object) ?? Table.lines(of: object))
    }
}
