internal import Crypto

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
        case .integer(let value): output.append(contentsOf: String(value).utf8)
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
            output.append(UInt8(ascii: "{"))
            for (index, member) in object.members.enumerated() {
                if index > 0 { output.append(UInt8(ascii: ",")) }
                Self.encode(member.name, into: &output)
                output.append(UInt8(ascii: ":"))
                member.value.encode(into: &output)
            }
            output.append(UInt8(ascii: "}"))
        }
    }

    /// Appends a string with its quotes.
    package static func encode(_ string: String, into output: inout [UInt8]) {
        output.append(UInt8(ascii: "\""))
        let bytes = string.utf8.span
        if bytes.endOfPlainText(from: 0) == bytes.count {
            unsafe bytes.withUnsafeBufferPointer { unsafe output.append(contentsOf: $0) }
            return output.append(UInt8(ascii: "\""))
        }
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
