/// Writes text as one argument of a command that a user may copy into sh, bash, zsh or fish.
package enum ShellWord {
    /// Returns the text unchanged if no shell interprets it, and in single quotes otherwise.
    ///
    /// Control characters become U+FFFD, because the command is displayed on a terminal before it is copied. Other
    /// invisible characters, such as a zero-width joiner, can be part of a name, so `printf` produces them.
    package static func quoted(_ text: some StringProtocol) -> String {
        guard !isPlain(text) else { return String(text) }
        var word = "'"
        for scalar in text.unicodeScalars {
            switch scalar {
            // fish interprets both characters inside single quotes, so they are escaped outside of them.
            case "'", "\\": word += "'\\\(scalar)'"
            case _ where scalar.properties.generalCategory == .control: word += "\u{FFFD}"
            case _ where isControl(scalar):
                let octal: String = String(scalar).utf8.map { "\\" + String($0, radix: 8) }.joined()
                word += #"'"$(printf '\#(octal)')"'"#
            default: word.unicodeScalars.append(scalar)
            }
        }
        return word + "'"
    }

    /// Whether every shell reads the text as exactly this one word without quotes.
    package static func isPlain(_ text: some StringProtocol) -> Bool {
        // zsh expands a leading "=" to the path of a program.
        guard let first = text.unicodeScalars.first, first != "=" else { return false }
        return text.unicodeScalars.allSatisfy { scalar in
            switch scalar {
            case "a"..."z", "A"..."Z", "0"..."9", "-", "_", ".", ",", "/", ":", "@", "+", "=": true
            default: !scalar.isASCII && !isControl(scalar) && !scalar.properties.isWhitespace
            }
        }
    }

    private static func isControl(_ scalar: Unicode.Scalar) -> Bool {
        switch scalar.properties.generalCategory {
        case .control, .format, .lineSeparator, .paragraphSeparator, .privateUse: true
        default: false
        }
    }
}
