import Console
import Crypto
import JOSE
import Notation

/// Where a member has the console's files from.
package enum ConsoleSource: Sendable {
    case off
    case embedded
    /// For work on the console: asked for each request. Nil where there is no file of that name.
    case folder(@Sendable (_ name: String) -> [UInt8]?)
}

/// A file of the console as it is sent.
struct ServedConsoleFile: Sendable {
    let plain: [UInt8]
    /// The same through gzip.
    let compressed: [UInt8]?
    /// Of the styles that stand in it, as a policy names them (CSP Level 3 §2.3.1).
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
