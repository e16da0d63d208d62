import Notation

/// Fits a table into a terminal. Text wraps between words, and no word is ever split, because someone may copy it.
package struct TableLayout {
    package enum ShortForm {
        /// A time loses its time of day.
        case date
        /// Text is abridged to one line.
        case firstLine
    }

    /// What may happen to a column if the table is too wide.
    struct Fit {
        /// Nil if the column is always shown.
        var priority: Int?
        var shortForm: ShortForm?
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

        /// A long word in text overflows its column, so that it does not widen all other rows.
        var widthMin: Int {
            let heading: Int = words(cells[0]).map(\.count).max() ?? 0
            return cells.dropFirst().reduce(heading) { widest, cell in
                max(
                    widest,
                    fit.shortForm == .firstLine || words(cell).count > 1 ? min(cell.count, textWidthMin) : cell.count)
            }
        }
    }

    private static let textWidthMin: Int = 20
    private static let gap: Int = 2
    private static let dateLength: Int = 10

    private var columns: [Column]
    private var omitted: [String] = []
    private let width: Int

    /// - Parameter width: Nil for no limit.
    init(_ lines: [[String]], fits: [Fit], width: Int?) {
        columns = fits.enumerated().map { position, fit in Column(lines.map { $0[position] }, fit) }
        self.width = width ?? .max
        guard !self.fits(columns.map(\.width)) else { return }
        columns = columns.filter { !$0.isEmpty }.map { column in
            guard column.fit.shortForm == .date else { return column }
            return Column(
                column.cells.map { RFC3339.seconds($0) == nil ? $0 : String($0.prefix(Self.dateLength)) }, column.fit)
        }
        var minimums: [Int] = columns.map(\.widthMin)
        while !self.fits(minimums), let lowest: Int = columns.compactMap(\.fit.priority).min(),
            let position: Int = columns.lastIndex(where: { $0.fit.priority == lowest })
        {
            omitted.append(columns.remove(at: position).cells[0])
            minimums.remove(at: position)
        }
        while !self.fits(columns.map(\.width)),
            let widest: Int = columns.indices.filter({ columns[$0].width > minimums[$0] }).max(by: {
                columns[$0].width < columns[$1].width
            })
        {
            columns[widest].width -= 1
        }
    }

    func text(_ style: TextStyle) -> String {
        let rows: [String] = (0..<(columns.first?.cells.count ?? 0)).flatMap { row in
            lines(ofRow: row).map { row == 0 ? style.paint($0, .bold) : $0 }
        }
        let note: [String] =
            omitted.isEmpty ? [] : Self.wrapped("(--format csv also shows: \(omitted.joined(separator: ", ")))", width)
        return (rows + note).joined(separator: "\n")
    }

    private func fits(_ widths: [Int]) -> Bool { widths.reduce(0, +) + Self.gap * (widths.count - 1) <= width }

    private func lines(ofRow row: Int) -> [String] {
        let cells: [[String]] = columns.map { column in
            let cell: String = column.cells[row]
            let isCut: Bool = column.fit.shortForm == .firstLine && cell.count > column.width
            return isCut ? [Self.abridged(cell, column.width - 1) + "…"] : Self.wrapped(cell, column.width)
        }
        return (0..<(cells.map(\.count).max() ?? 1)).map { number in
            var line: String = ""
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

    /// Keeps the words that fit.
    private static func abridged(_ text: String, _ width: Int) -> String {
        let kept: String = words(text).reduce("") { $0.count + $1.count <= width ? $0 + $1 : $0 }
        return kept.isEmpty ? String(text.prefix(width)) : kept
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
        text.reduce(into: []) { words, character in
            if let last: Character = words.last?.last, character == " " || last != " " && last != "," {
                words[words.count - 1].append(character)
            } else {
                words.append(String(character))
            }
        }
    }

    private static func trimmed(_ text: String) -> String {
        text.last == " " ? String(text.reversed().drop { $0 == " " }.reversed()) : text
    }
}
