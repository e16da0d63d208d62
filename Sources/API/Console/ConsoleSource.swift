import Console
import Crypto
import JOSE
import Notation

/// The source from which a member serves the console's files.
package enum ConsoleSource: Sendable {
    case off
    case embedded
    /// For console development. The closure is called on every request and returns nil if the file does not exist.
    case folder(@Sendable (_ name: String) -> [UInt8]?)
}

/// A console file, ready to be served.
struct ServedConsoleFile: Sendable {
    let plain: [UInt8]
    /// The gzip-compressed content.
    let compressed: [UInt8]?
    /// The hash of the file's inline styles, as a CSP source expression (CSP Level 3 §2.3.1).
    var styleHash: String?

    static let page = "index.html"
    private static let embedded = Dictionary(
        uniqueKeysWithValues: ConsoleFile.all.map { ($0.name, ServedConsoleFile($0)) })

    private init(_ file: ConsoleFile) {
        self.init(plain: Array(file.text.utf8), compressed: Base64.decode(file.gzipInBase64))
        guard file.name == Self.page, let start = file.text.firstRange(of: "<style>"),
            let end = file.text.firstRange(of: "</style>")
        else { return }
        styleHash = "'sha256-\(Base64.encode(SHA256.hash(Array(file.text[start.upperBound..<end.lowerBound].utf8))))'"
    }

    private init(plain: [UInt8], compressed: [UInt8]?) {
        self.plain = plain
        self.compressed = compressed
    }

    static func named(_ name: String, in source: ConsoleSource) -> ServedConsoleFile? {
        switch source {
        case .off: nil
        case .embedded: embedded[name]
        case .folder(let read): read(name).map { ServedConsoleFile(plain: $0, compressed: nil) }
        }
    }
}
