import Bodies
import Intake
import JOSE

/// The output of a list that can have a million items. Each item is kept as one string, which is a tenth of its JSON value.
struct ListText<Item: Fields> {
    private static var rowsPerWrite: Int { 1_000 }

    private let format: OutputFormat
    private let columns: [Table.Column<Body<Item>>]
    private let values: [(Body<Item>) -> JSON?]
    /// The items, each as `row` has formatted it.
    var rows: [String] = []

    init(_ format: OutputFormat, columns: [Table.Column<Body<Item>>]) {
        self.format = format
        self.columns = columns
        values = columns.map(\.value)
    }

    func row(_ item: Body<Item>) -> String {
        switch format {
        case .json: item.json.encodedString
        case .yaml: BlockYAML.of(.array([item.json]))
        case .csv: CSVCell.line(of: item, columns: values)
        case .table: Table.line(columns, item)
        }
    }

    func show() {
        guard !rows.isEmpty else { return format.show([Body<Item>](), columns: columns) }
        switch format {
        case .json: Terminal.out("[" + rows.joined(separator: ",") + "]")
        case .table: Terminal.out(Table(columns, lines: rows).text(Terminal.outputStyle, width: Terminal.outputWidth))
        case .csv, .yaml:
            if format == .csv { Terminal.out(CSVText.of(columns, rows: [])) }
            for start in stride(from: 0, to: rows.count, by: Self.rowsPerWrite) {
                Terminal.out(rows[start...].prefix(Self.rowsPerWrite).joined(separator: "\n"))
            }
        }
    }
}
