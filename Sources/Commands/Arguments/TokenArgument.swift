import Intake
import JOSE
import Notation

/// A token on the command line is seen by everybody on the machine; `-` reads it from standard input.
package enum TokenArgument {
    private static let inputBytesMax = 256 << 10
    private static let inputLinesMax = 1_000

    /// The signed token in what was typed or pasted, or what was typed, which may be a token's name.
    package static func read(_ argument: String) throws(CommandFailure) -> String {
        let text = try readAsGiven(argument)
        do throws(PastedToken.Flaw) {
            return try PastedToken.jws(in: text)
        } catch {
            throw .usage("\(error)")
        }
    }

    /// With whatever came along with it.
    static func readAsGiven(_ argument: String) throws(CommandFailure) -> String {
        guard argument == "-" else { return argument }
        try StandardInput.claimForData()
        // A terminal or a mail program may have made several lines of it. Whoever writes them may keep the pipe open, so that its
        // end is not waited for once there is a token.
        var text = ""
        var lineCount = 0
        while let line = try Terminal.inputLine() {
            text += line
            lineCount += 1
            guard text.utf8.count <= inputBytesMax, lineCount <= inputLinesMax else {
                throw .usage("standard input has no token in its first \(inputLinesMax) lines or \(inputBytesMax) bytes")
            }
            let word = PlainText.trimmed(text)
            let isName = !word.isEmpty && !word.contains("eyJ") && word.allSatisfy { $0.isLetter || $0.isNumber || $0 == "-" || $0 == "_" }
            let isOver = Terminal.isInputTerminal && (line.allSatisfy(\.isWhitespace) || !text.contains("eyJ"))
            if isName || isOver || PastedToken.isWhole(in: text) { break }
        }
        // UTF-16, of which ASCII is left without them.
        let token = PlainText.trimmed(PlainText.visible(text.replacing("\0", with: "")))
        guard !token.isEmpty else { throw .usage("no token on standard input") }
        return token
    }

    /// Three parts with dots between them are a token; its id, base64url, has none.
    static func looksLikeToken(_ text: String) -> Bool {
        text.utf8.count { $0 == UInt8(ascii: ".") } == 2
    }
}

extension TokenArgument {
    /// What a token says of itself, believed in nothing.
    static func claims(_ text: String) -> JSON? {
        let parts = text.split(separator: ".", omittingEmptySubsequences: false)
        return parts.count == 3 ? Base64URL.decode(String(parts[1])).flatMap { try? JSON(parsing: $0) } : nil
    }
}

/// Durations, as `DurationText` reads them.
package enum Lifetime {
    package static func seconds(_ text: String, option: String) throws(CommandFailure) -> Int64 {
        do throws(DurationText.Flaw) {
            return try DurationText.seconds(text)
        } catch {
            throw .usage(error.isSentence ? "\(option): \(error)" : "\(option) \(error)")
        }
    }

    /// Parses `--overlap`, and prints the duration on standard error.
    static func overlapSeconds(_ text: String) throws(CommandFailure) -> Int64 {
        let overlap = try seconds(text, option: "--overlap")
        Terminal.error(UnitNotice.overlap(seconds: overlap))
        return overlap
    }

    /// Whole days. Any other duration is rejected, because rounding would change the lifetime of a credential.
    static func days(_ text: String, option: String) throws(CommandFailure) -> Int64 {
        let (days, rest) = try seconds(text, option: option).quotientAndRemainder(dividingBy: 86_400)
        guard rest == 0 else { throw .usage("\(option) must be a whole number of days with a unit, such as 90d, 48h or \"6 weeks\"") }
        return days
    }
}
