/// Fits a table into a terminal. Text wraps between words, and wrapping never splits a word, because someone may copy
/// it.
package struct TableLayout {
    package enum ShortForm {
        /// A time loses its time of day.
        case date
    }

    /// What may happen to a column if the table is too wide.
    package struct Fit {
        /// Columns with the lowest priority are omitted first. Nil if the column is always shown.
        package var priority: Int?
        package var shortForm: ShortForm?
        /// Optional columns are omitted before this column wraps at a smaller width.
        package var preferredWidth: Int = 0

        package init() {}
    }

    private struct Column {
        /// The first one is the heading.
        let cells: [String]
        let fit: Fit
        var width: Int

        init(_ cells: [String], _ fit: Fit) {
            self.cells = cells
            self.fit = fit
            width = cells.lazy.map(\.count).max() ?? 0
        }

        var isEmpty: Bool { cells.count > 1 && cells.dropFirst().allSatisfy { $0.isEmpty || $0 == "-" } }

        var preferredWidth: Int { min(width, fit.preferredWidth) }

        func widthMin(ofRows rows: [Int]) -> Int {
            let heading = words(cells[0]).map(\.count).max() ?? 0
            return rows.reduce(heading) { max($0, widthMin(ofRow: $1)) }
        }

        /// A long word in text overflows its column, so that it does not widen all other rows.
        func widthMin(ofRow row: Int) -> Int {
            let length = cells[row].count
            guard length > textWidthMin else { return length }
            let canShrink = words(cells[row]).count > 1
            return canShrink ? textWidthMin : length
        }
    }

    private static let textWidthMin: Int = 20
    private static let gap: Int = 2
    private static let dateLength: Int = 10

    private var columns: [Column]
    private var omitted: [String] = []
    private let width: Int

    /// - Parameters:
    ///   - rows: The headings come first. Tabs separate the cells of a row.
    ///   - width: Nil for no limit.
    package init(_ rows: [String], fits: [Fit], width: Int?) {
        let lines: [[String]] = rows.map { row in
            row.utf8.split(separator: UInt8(ascii: "\t"), omittingEmptySubsequences: false).map {
                String(Substring($0))
            }
        }
        columns = fits.enumerated().map { position, fit in Column(lines.map { $0[position] }, fit) }
        self.width = width ?? .max
        guard !self.fits(columns.map(\.width)) else { return }
        columns.removeAll(where: \.isEmpty)
        shortenTimesToDates()
        let decisive: [Int] = rowsThatSetWidths()
        var minimums = columns.map { $0.widthMin(ofRows: decisive) }
        omitOptionalColumns(minimums: &minimums)
        narrowWidestColumns(downTo: minimums)
    }

    package func text(styleHeading: (String) -> String) -> String {
        var output: [String] = []
        for row in 0..<(columns.first?.cells.count ?? 0) {
            let isHeading = row == 0
            output += lines(ofRow: row).map { isHeading ? styleHeading($0) : $0 }
        }
        if !omitted.isEmpty {
            output += Self.wrapped("(--format csv also shows: \(omitted.joined(separator: ", ")))", width)
        }
        return output.joined(separator: "\n")
    }

    /// A row that is too wide in any layout overflows alone, so that the other rows still fit.
    private func rowsThatSetWidths() -> [Int] {
        guard let rows = columns.first?.cells.indices.dropFirst() else { return [] }
        let required = columns.filter { $0.fit.priority == nil }
        let fitting = rows.filter { row in fits(required.map { $0.widthMin(ofRow: row) }) }
        return fitting.isEmpty ? Array(rows) : fitting
    }

    private mutating func shortenTimesToDates() {
        for (position, column) in columns.enumerated() where column.fit.shortForm == .date {
            let dates = column.cells.map { RFC3339.seconds($0) == nil ? $0 : String($0.prefix(Self.dateLength)) }
            columns[position] = Column(dates, column.fit)
        }
    }

    /// Omits columns until the others fit when narrowed. Among equal priorities, the rightmost goes first.
    private mutating func omitOptionalColumns(minimums: inout [Int]) {
        while !fits(zip(minimums, columns).map { max($0, $1.preferredWidth) }) {
            guard let lowest = columns.compactMap(\.fit.priority).min(),
                let position = columns.lastIndex(where: { $0.fit.priority == lowest })
            else { return }
            omitted.append(columns.remove(at: position).cells[0])
            minimums.remove(at: position)
        }
    }

    private mutating func narrowWidestColumns(downTo minimums: [Int]) {
        while !fits(columns.map(\.width)) {
            let narrowable = columns.indices.filter { columns[$0].width > minimums[$0] }
            guard let widest = narrowable.max(by: { columns[$0].width < columns[$1].width }) else { return }
            columns[widest].width -= 1
        }
    }

    private func fits(_ widths: [Int]) -> Bool { widths.reduce(0, +) + Self.gap * (widths.count - 1) <= width }

    private func lines(ofRow row: Int) -> [String] {
        let cells: [[String]] = columns.map { Self.wrapped($0.cells[row], $0.width) }
        return (0..<(cells.map(\.count).max() ?? 1)).map { number in
            var line: String = ""
            // The distance to the start of the next column. It is negative after a word that overflowed.
            var padding: Int = 0
            for (cell, column) in zip(cells, columns) {
                let text: String = number < cell.count ? cell[number] : ""
                if !text.isEmpty {
                    let blanks: Int = max(padding, line.isEmpty ? 0 : Self.gap)
                    line += String(repeating: " ", count: blanks) + text
                    padding -= blanks + text.count
                }
                padding += column.width + Self.gap
            }
            return Self.trimmed(line)
        }
    }

    private static func wrapped(_ text: String, _ width: Int) -> [String] {
        guard text.count > width else { return [text] }
        var lines: [String] = []
        for word in words(text) {
            if let last: String = lines.last, last.count + trimmed(word).count <= width {
                lines[lines.count - 1] += word
            } else {
                lines.append(word)
            }
        }
        return lines.map(trimmed)
    }

    /// Each word includes the comma and the blanks that follow it.
    private static func words(_ text: String) -> [String] {
        var words: [String] = []
        for character in text {
            let previous = words.last?.last
            let followsSeparator = previous == " " || previous == ","
            if words.isEmpty || (followsSeparator && character != " ") {
                words.append(String(character))
            } else {
                words[words.count - 1].append(character)
            }
        }
        return words
    }

    private static func trimmed(_ text: String) -> String {
        text.last == " " ? String(text.reversed().drop { $0 == " " }.reversed()) : text
    }
}
