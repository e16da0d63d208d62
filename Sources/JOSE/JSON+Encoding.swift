internal import Notation

extension JSON {
    /// The compact text of the value. The same value always gives the same bytes: members stay in
    /// their order, there is no white space, and only what RFC 8259 §7 demands is escaped.
    package func encoded() -> [UInt8] {
        var output: [UInt8] = []
        output.reserveCapacity(Self.usualBytes)
        encode(into: &output)
        return output
    }

    /// Of a row or an answer, which then is not moved five times while it grows.
    private static let usualBytes = 224

    package var encodedString: String {
        String(decoding: encoded(), as: UTF8.self)
    }

    package func encode(into output: inout [UInt8]) {
        switch self {
        case .null: output.append(contentsOf: "null".utf8)
        case .bool(let value): output.append(contentsOf: value ? "true".utf8 : "false".utf8)
        case .integer(let value): Self.encode(value, into: &output)
        case .double(let value):
            precondition(value.isFinite, "JSON has no infinity and no NaN")
            output.append(contentsOf: value.description.utf8)
        case .string(let value): Self.encode(value, into: &output)
        case .array(let elements):
            output.append(UInt8(ascii: "["))
            for (index, element) in elements.enumerated() {
                if index > 0 { output.append(UInt8(ascii: ",")) }
                element.encode(into: &output)
            }
            output.append(UInt8(ascii: "]"))
        case .object(let object):
            let members = object.members
            if members.isEmpty { output.append(UInt8(ascii: "{")) }
            for place in members.indices {
                Self.encode(members[place].name, after: place == 0 ? "{" : ",", before: ":", into: &output)
                members[place].value.encode(into: &output)
            }
            output.append(UInt8(ascii: "}"))
        }
    }

    private static func encode(_ integer: Int64, into output: inout [UInt8]) {
        var digits = InlineArray<20, UInt8>(repeating: UInt8(ascii: "-"))
        var (start, rest) = (digits.count, integer.magnitude)
        repeat {
            start -= 1
            digits[start] = UInt8(ascii: "0") + UInt8(rest % 10)
            rest /= 10
        } while rest > 0
        if integer < 0 { start -= 1 }
        output.append(addingCapacity: digits.count - start) { for place in start..<digits.count { $0.append(digits[place]) } }
    }

    /// Appends a string with its quotes.
    package static func encode(_ string: String, into output: inout [UInt8]) {
        encode(string, after: nil, before: nil, into: &output)
    }

    /// With the marks around it, since to append costs more than to copy a name.
    private static func encode(_ string: String, after first: Unicode.Scalar?, before last: Unicode.Scalar?, into output: inout [UInt8]) {
        let bytes = string.utf8.span
        guard bytes.endOfPlainText(from: 0) == bytes.count else {
            if let first { output.append(UInt8(ascii: first)) }
            escape(string, into: &output)
            if let last { output.append(UInt8(ascii: last)) }
            return
        }
        output.append(addingCapacity: bytes.count + 4) { (output: inout OutputSpan<UInt8>) in
            if let first { output.append(UInt8(ascii: first)) }
            output.append(UInt8(ascii: "\""))
            for place in bytes.indices { output.append(bytes[place]) }
            output.append(UInt8(ascii: "\""))
            if let last { output.append(UInt8(ascii: last)) }
        }
    }

    private static func escape(_ string: String, into output: inout [UInt8]) {
        output.append(UInt8(ascii: "\""))
        for byte in string.utf8 {
            switch byte {
            case UInt8(ascii: "\""), UInt8(ascii: "\\"):
                output.append(UInt8(ascii: "\\"))
                output.append(byte)
            case 0x08: output.append(contentsOf: "\\b".utf8)
            case 0x09: output.append(contentsOf: "\\t".utf8)
            case 0x0A: output.append(contentsOf: "\\n".utf8)
            case 0x0C: output.append(contentsOf: "\\f".utf8)
            case 0x0D: output.append(contentsOf: "\\r".utf8)
            case 0x00...0x1F:
                output.append(contentsOf: byte < 0x10 ? "\\u000".utf8 : "\\u001".utf8)
                output.append(contentsOf: String(byte & 0x0F, radix: 16).utf8)
            default: output.append(byte)
            }
        }
        output.append(UInt8(ascii: "\""))
    }
}
