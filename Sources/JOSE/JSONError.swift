internal import Notation

/// Why bytes are not the JSON this parser accepts, and where.
package struct JSONError: Error, Equatable, Sendable {
    package enum Problem: Equatable, Sendable {
        case endsTooEarly, unexpectedByte, bytesAfterTheEnd
        case tooDeep, tooManyValues, duplicateName
        case invalidNumber, numberOutOfRange
        case invalidUTF8, invalidEscape, loneSurrogate, controlCharacter, tooManyMarks
    }

    package let problem: Problem
    /// Position of the offending byte in the text parsed.
    package let offset: Int

    package init(problem: Problem, offset: Int) {
        self.problem = problem
        self.offset = offset
    }
}

extension JSONError: CustomStringConvertible {
    package var description: String {
        "invalid JSON at byte \(offset): \(problem.words)"
    }
}

extension JSONError.Problem {
    var words: String {
        switch self {
        case .endsTooEarly: "unexpected end of input"
        case .unexpectedByte: "unexpected character"
        case .bytesAfterTheEnd: "unexpected data after the JSON value"
        case .tooDeep: "nested more than \(JSONParser.depthMax) levels deep"
        case .tooManyValues: "too many values; send them in several requests"
        case .duplicateName: "duplicate key in an object"
        case .invalidNumber: "invalid number syntax (RFC 8259)"
        case .numberOutOfRange: "the number is out of range"
        case .invalidUTF8: "the input is not valid UTF-8"
        case .invalidEscape: "invalid escape sequence in a string"
        case .loneSurrogate: "unpaired surrogate in a string"
        case .tooManyMarks: "more than \(StreamSafeText.marksMax) combining marks on one character"
        case .controlCharacter: "unescaped control character in a string"
        }
    }
}
