/// The value of a column or a statement parameter.
package enum SQLValue: Equatable {
    case integer(Int64)
    case real(Double)
    /// UTF-8, unless it is damaged.
    case text([UInt8])
    case blob([UInt8])
    case null

    /// For values that are never negative, such as indexes, terms and counts.
    package static func counter(_ number: some BinaryInteger) -> SQLValue { .integer(Int64(clamping: number)) }

    package static func string(_ text: String?) -> SQLValue { text.map { .text(Array($0.utf8)) } ?? .null }
}

/// A row whose column types are not trusted, because corruption can turn a number into text. Each accessor returns nil
/// unless the column has the requested type.
package struct Row {
    let values: [SQLValue]

    var count: Int { values.count }

    package func integer(_ column: Int) -> Int64? {
        if case .integer(let integer) = values[column] { integer } else { nil }
    }

    func counter(_ column: Int) -> UInt64? { integer(column).flatMap { UInt64(exactly: $0) } }

    func blob(_ column: Int) -> [UInt8]? {
        if case .blob(let bytes) = values[column] { bytes } else { nil }
    }

    func text(_ column: Int) -> String? {
        if case .text(let bytes) = values[column] { String(decoding: bytes, as: UTF8.self) } else { nil }
    }

    func isNull(_ column: Int) -> Bool { values[column] == .null }
}
