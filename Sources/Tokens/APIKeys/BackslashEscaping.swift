/// Whether the program that exported a row has escaped its backslashes, as `mysql` and `COPY` in text format do. Nothing
/// in a file names that program, so a row is rejected only if its literal meaning is implausible.
enum BackslashEscaping {
    case absent
    /// For example, `CORP\u123456` can be a Windows account or an escaped character.
    case possible
    case evident

    private static let backslash: UInt8 = UInt8(ascii: "\\")

    init(jsonLine line: ArraySlice<UInt8>, subject: String?) {
        // JSON has no raw control characters, so an escaped line has only pairs of backslashes.
        guard line.contains(Self.backslash), Self.singleEscapes(in: line).isEmpty else {
            self = .absent
            return
        }
        if Self.isEvident(in: line, subject: subject) {
            self = .evident
        } else {
            self = Self.doubledUnicodeEscapes(in: line).isEmpty ? .absent : .possible
        }
    }

    init(tabSeparated cells: [String], subject: String?) {
        let line = ArraySlice<UInt8>(cells.joined(separator: "\t").utf8)
        // An escaped row has a single backslash only in the escape of a control character, such as `\t`.
        guard line.contains(Self.backslash), Self.singleEscapes(in: line).allSatisfy("0bfnrtv".utf8.contains) else {
            self = .absent
            return
        }
        self = Self.isEvident(in: line, subject: subject) ? .evident : .possible
    }

    /// The evidence is a subject such as `CORP\\bob`, or a word such as `M\\u00fcller`.
    private static func isEvident(in line: ArraySlice<UInt8>, subject: String?) -> Bool {
        let name = ArraySlice<UInt8>((subject ?? "").utf8)
        let isSubjectDoubled: Bool = name.contains(backslash) && singleEscapes(in: name).isEmpty
        let accentedLetters: ClosedRange<UInt16> = 0xC0...0xFF
        return isSubjectDoubled || doubledUnicodeEscapes(in: line).contains { accentedLetters.contains($0) }
    }

    /// The byte after each backslash that is not part of a pair. At the end of the text, it is a space.
    private static func singleEscapes(in text: ArraySlice<UInt8>) -> [UInt8] {
        var found: [UInt8] = []
        var rest: ArraySlice<UInt8> = text
        while let byte = rest.popFirst() {
            guard byte == backslash else { continue }
            let next: UInt8 = rest.popFirst() ?? UInt8(ascii: " ")
            if next != backslash { found.append(next) }
        }
        return found
    }

    /// The code unit of each `\\uXXXX` in the text.
    private static func doubledUnicodeEscapes(in text: ArraySlice<UInt8>) -> [UInt16] {
        text.ranges(of: #"\\u"#.utf8).compactMap {
            UInt16(String(decoding: text[$0.upperBound...].prefix(4), as: UTF8.self), radix: 16)
        }
    }
}
