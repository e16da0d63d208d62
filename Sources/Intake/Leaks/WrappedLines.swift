/// The lines of a text, and what they were before a program or a mail client may have wrapped them.
///
/// A wrapped line cannot be told from two lines, so both readings are returned. Each line is part of at most a few results.
struct WrappedLines {
    /// The widths at which programs and terminals wrap.
    private static let widths: ClosedRange<Int> = 8...1_024
    /// Indentation, and the marks of quoted mail and of tables.
    private static let leadingMarks = ByteClass(" \t>|")

    private static let signs = ByteClass("+-")
    private static let quotes = ByteClass("\"'`")

    private static let operators = ByteClass(" \t+.&|")

    let lines: [ArraySlice<UInt8>]
    /// A shell continues a line with a backslash. Quoted-printable mail uses `=`.
    private var trailingMarks: ByteClass = Self.shellMarks

    private static let shellMarks = ByteClass(" \t\\|")
    private static let mailMarks = ByteClass(" \t\\|=")

    init(_ text: ArraySlice<UInt8>) {
        lines = text.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false).map { line in
            line.last == UInt8(ascii: "\r") ? line.dropLast() : line
        }
    }

    var mayBeMail: Bool { lines.dropLast().contains { $0.last == UInt8(ascii: "=") } }

    /// The same lines, read as quoted-printable mail.
    var asMail: WrappedLines {
        var mail: WrappedLines = self
        mail.trailingMarks = Self.mailMarks
        return mail
    }

    /// Each word that would span line breaks if they were removed. It may have a foreign beginning or end.
    var joinedWords: [ArraySlice<UInt8>] { joinedWords(of: lines) }

    /// The same, for lines that each have a prefix: the sign of a diff, the offset of a dump, the fields of a log, or the
    /// code around a string.
    var wordsJoinedPastPrefixes: [ArraySlice<UInt8>] {
        let isVisible: (UInt8) -> Bool = ByteClass.visible.contains
        let withoutSigns: [ArraySlice<UInt8>] = lines.map {
            $0.first.map(Self.signs.contains) == true ? $0.dropFirst() : []
        }
        let withoutFirstWords: [ArraySlice<UInt8>] = lines.map { withoutMarks($0).drop(while: isVisible) }
        let lastWords: [ArraySlice<UInt8>] = lines.map { $0.suffix($0.reversed().prefix(while: isVisible).count) }
        let strings: [[ArraySlice<UInt8>]] = lines.map(Self.strings)
        let allStrings: [ArraySlice<UInt8>] = strings.map { ArraySlice($0.joined(separator: " ".utf8)) }
        // A comment after a string can have quotes, and so can the code before it.
        let firstStrings: [ArraySlice<UInt8>] = strings.map { $0.first ?? [] }
        let lastStrings: [ArraySlice<UInt8>] = strings.map { $0.last ?? [] }
        let readings = [withoutSigns, withoutFirstWords, lastWords, allStrings, firstStrings, lastStrings]
        return readings.flatMap(joinedWords(of:)) + allStrings
    }

    /// What is between the quotation marks in a line of code. Strings that only an operator separates count as one.
    private static func strings(in line: ArraySlice<UInt8>) -> [ArraySlice<UInt8>] {
        let parts: [ArraySlice<UInt8>] = line.split(omittingEmptySubsequences: false, whereSeparator: quotes.contains)
        var strings: [ArraySlice<UInt8>] = []
        var followsOperator: Bool = false
        for part in parts.dropFirst().dropLast() where !part.isEmpty {
            let isOperator: Bool = !strings.isEmpty && !followsOperator && part.allSatisfy(operators.contains)
            if followsOperator {
                strings[strings.count - 1] += part
            } else if !isOperator {
                strings.append(part)
            }
            followsOperator = isOperator
        }
        return strings
    }

    private func joinedWords(of lines: [ArraySlice<UInt8>]) -> [ArraySlice<UInt8>] {
        var words: [ArraySlice<UInt8>] = []
        var word: [UInt8] = []
        var pieceCount: Int = 0
        for line in lines {
            let content: ArraySlice<UInt8> = withoutMarks(line)
            let firstWord: ArraySlice<UInt8> = content.prefix(while: ByteClass.visible.contains)
            word += firstWord
            if !firstWord.isEmpty { pieceCount += 1 }
            let continuesWord: Bool = !line.isEmpty && firstWord.count == content.count
            if continuesWord { continue }

            if pieceCount > 1 { words.append(word[...]) }
            word = Array(content.reversed().prefix(while: ByteClass.visible.contains).reversed())
            pieceCount = word.isEmpty ? 0 : 1
        }
        if pieceCount > 1 { words.append(word[...]) }
        return words
    }

    /// The lines that wrapping at a fixed width may have divided. All pieces but the last have the same length.
    var unfoldedLines: [ArraySlice<UInt8>] {
        var unfolded: [ArraySlice<UInt8>] = []
        var start: Int = 0
        while start < lines.count {
            let width: Int = lines[start].count
            let end: Int = start + lines[start...].prefix { $0.count == width }.count
            if Self.widths.contains(width) {
                if end - start > 1 { unfolded += readings(of: lines[start..<end]) }
                let hasLastPiece: Bool = end < lines.count && (1..<width).contains(lines[end].count)
                if hasLastPiece { unfolded += readings(of: lines[start...end]) }
            }
            start = end
        }
        return unfolded
    }

    /// The pieces as they are, and without their marks. What looks like a mark can also be part of the text.
    private func readings(of pieces: ArraySlice<ArraySlice<UInt8>>) -> [ArraySlice<UInt8>] {
        let literal = ArraySlice<UInt8>(pieces.joined())
        let unmarked = ArraySlice<UInt8>(pieces.map(withoutMarks).joined())
        return unmarked.count == literal.count ? [literal] : [literal, unmarked]
    }

    private func withoutMarks(_ line: ArraySlice<UInt8>) -> ArraySlice<UInt8> {
        let rest: ArraySlice<UInt8> = line.drop(while: Self.leadingMarks.contains)
        return rest.dropLast(rest.reversed().prefix(while: trailingMarks.contains).count)
    }
}
