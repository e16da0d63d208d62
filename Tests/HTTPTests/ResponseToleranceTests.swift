import HTTP
import HTTPTypes
import Testing

@Suite("Responses that a client must accept")
struct ResponseToleranceTests {
    private struct Reading: Equatable {
        var status: Int = 200
        var fields: [String] = []
        var body: String = ""
        /// The bytes that follow the response.
        var rest: String = ""
    }

    /// Returns nil if the response is incomplete.
    private func read(_ bytes: [UInt8], pieceBytes: Int = 1 << 20) -> Result<Reading?, HTTPParseError> {
        var parser = ResponseParser(to: .get, limits: HTTPLimits())
        for start in stride(from: 0, to: bytes.count, by: pieceBytes) {
            let piece: [UInt8] = Array(bytes[start...].prefix(pieceBytes))
            var offset: Int = 0
            switch parser.advance(piece.span, from: &offset) {
            case .needsMore: continue
            case .failed(let error): return .failure(error)
            case .complete:
                return .success(
                    Reading(
                        status: parser.status.code, fields: parser.fields.map { "\($0.name.rawName)=\($0.value)" },
                        body: String(decoding: parser.body, as: UTF8.self),
                        rest: String(decoding: bytes[(start + offset)...], as: UTF8.self)))
            }
        }
        return .success(nil)
    }

    private func read(_ text: String) -> Result<Reading?, HTTPParseError> { read(Array(text.utf8)) }

    private static let chunked: String = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n"

    @Test("each fold becomes one space")
    func foldedField() {
        let text = "HTTP/1.1 204 OK\r\nA: one; \r\n\t two\r\n \r\n three\r\nB:\r\n four\r\n\r\n"
        #expect(read(text) == .success(Reading(status: 204, fields: ["A=one; two three", "B=four"])))
    }

    @Test("a folded line is never read as a field of its own")
    func foldedLength() {
        let text = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\nA: b\r\n Content-Length: 1\r\n\r\nok"
        #expect(read(text) == .success(Reading(fields: ["Content-Length=2", "A=b Content-Length: 1"], body: "ok")))
    }

    @Test("a response that cannot have a body is complete whatever its framing fields say", arguments: [204, 304])
    func ignoredFraming(status: Int) throws {
        let text = "HTTP/1.1 \(status) X\r\nContent-Length: 1\r\nContent-Length: 2\r\nTransfer-Encoding: gzip\r\n\r\n"
        #expect(try read(text).get()?.status == status)
    }

    @Test(
        "an ambiguous length or a control character is still rejected",
        arguments: [
            ("HTTP/1.1 200 OK\r\nContent-Length: 1, 2\r\n\r\n", HTTPParseError.repeatedContentLength),
            ("HTTP/1.1 200 OK\r\nContent-Length: 1\r\n 2\r\n\r\n", .invalidContentLength),
            ("HTTP/1.1 200 OK\r\nContent-Length: ,\r\n\r\n", .invalidContentLength),
            ("HTTP/1.1 200 OK\r\nTransfer-Encoding: gzip, chunked\r\n\r\n", .unsupportedTransferCoding),
            ("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked, chunked\r\n\r\n", .unsupportedTransferCoding),
            ("HTTP/1.1 200 OK\r\nA: b\r\n c\0\r\n\r\n", .malformedField),
            ("\r\n\r\nHTTP/1.1 200 OK\r\n\r\n", .malformedStatusLine),
            (chunked + "1 2\r\n", .malformedChunk), (chunked + "1\nx", .malformedChunk),
            (chunked + "0100000000\r\n", .malformedChunk), (chunked + "0\r\n A: b\r\n\r\n", .foldedField),
        ])
    func rejected(text: String, error: HTTPParseError) {
        #expect(read(text) == .failure(error))
    }

    @Test("folds and the padding of each chunk size are bounded")
    func bounds() throws {
        let limits = HTTPLimits()
        let folds = String(repeating: " x\r\n", count: limits.headerBytesMax / 4)
        #expect(read("HTTP/1.1 200 OK\r\nA: b\r\n" + folds) == .failure(.headerTooLarge))
        let blanks = String(repeating: " ", count: limits.chunkExtensionBytesMax)
        let zeros = String(repeating: "0", count: limits.chunkExtensionBytesMax)
        #expect(try read(Self.chunked + "1\(blanks)\r\no\r\n\(zeros)1\r\nk\r\n0\r\n\r\n").get()?.body == "ok")
        #expect(read(Self.chunked + "1\(blanks) ") == .failure(.chunkExtensionsTooLong))
        #expect(read(Self.chunked + "\(zeros)01") == .failure(.chunkExtensionsTooLong))
    }

    @Test("every way to write a response is read as that response, however it is split", arguments: 0..<20)
    func anySpelling(seed: Int) {
        var writer = Writer(dice: Dice(seed: UInt64(seed)))
        for _ in 0..<100 {
            let (text, expected) = writer.response()
            #expect(read(text) == .success(expected), "\(text.debugDescription)")
            #expect(read(Array(text.utf8), pieceBytes: 1 + writer.dice.roll(7)) == .success(expected))
        }
    }

    @Test("the result for a damaged response does not depend on how it is split", arguments: 0..<20)
    func anyDamage(seed: Int) {
        var writer = Writer(dice: Dice(seed: UInt64(seed)))
        for _ in 0..<100 {
            var bytes: [UInt8] = Array(writer.response().text.utf8)
            let position: Int = writer.dice.roll(bytes.count)
            let damage: String = writer.pick("", "\r", "\n", " ", "\t", ":", ",", ";", "0", "\0", "\n ")
            bytes.replaceSubrange(position..<position + writer.dice.roll(2), with: damage.utf8)
            #expect(read(bytes) == read(bytes, pieceBytes: 1 + writer.dice.roll(7)), "\(bytes)")
        }
    }

    /// Writes random responses, and chooses among the allowed spellings at each point.
    private struct Writer {
        var dice: Dice

        mutating func pick<Value>(_ choices: Value...) -> Value { choices[dice.roll(choices.count)] }

        private mutating func lineEnd() -> String { pick("\r\n", "\n") }

        private mutating func blanks() -> String { pick("", "", " ", "\t ") }

        private mutating func field(_ name: String, _ words: [String]) -> String {
            var text: String = name + blanks() + ":" + blanks()
            for (index, word) in words.enumerated() {
                let fold: String = blanks() + lineEnd() + pick(" ", "\t", "   ")
                text += pick(index == 0 ? "" : " ", fold) + word
            }
            return text + blanks() + lineEnd()
        }

        private mutating func chunkSize(_ size: Int) -> String {
            pick("", "0", "000000000000000") + String(size, radix: 16) + blanks() + pick("", ";a", "; a = b") + "\r\n"
        }

        mutating func response() -> (text: String, reading: Reading) {
            let chunks: [String] = (0..<dice.roll(4)).map { _ in pick("x", " y\n", "0\r\n\r\n", "seventeen letters") }
            var reading = Reading(status: pick(200, 404, 999), body: chunks.joined(), rest: pick("", " more\r\n"))
            var text: String = pick("", "\n", "HTTP/1.1 103 Early Hints\n\n")
            text += pick("HTTP/1.1", "HTTP/1.2") + pick(" ", "  ") + "\(reading.status)" + pick("", " ", " A reason")
            text += lineEnd()
            var fields: [(name: String, words: [String])] = (0..<dice.roll(4)).map { number in
                ("X-\(number)", (0..<dice.roll(4)).map { _ in pick("a", "b:", "c;") })
            }
            let isChunked: Bool = pick(true, false)
            let length: String = "\(reading.body.utf8.count)"
            if isChunked {
                fields.append(("Transfer-Encoding", pick(["chunked"], [",", "Chunked"])))
            } else {
                for _ in 0...dice.roll(2) { fields.append(("Content-Length", pick([length], [length + ",", length]))) }
            }
            for (name, words) in fields {
                text += field(name, words)
                reading.fields.append("\(name)=\(words.joined(separator: " "))")
            }
            text += lineEnd()
            text += isChunked ? encode(chunks) : reading.body
            return (text + reading.rest, reading)
        }

        private mutating func encode(_ chunks: [String]) -> String {
            var text: String = ""
            for chunk in chunks { text += chunkSize(chunk.utf8.count) + chunk + "\r\n" }
            text += chunkSize(0)
            for _ in 0..<dice.roll(3) { text += field("Trailing", ["a", "b"]) }
            return text + lineEnd()
        }
    }
}
