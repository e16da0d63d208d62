import API
import Commands
import EventLoop
import FoundationEssentials

/// The value of `serve --console`.
enum ConsoleOption: Equatable {
    case on, off
    /// For console development. The files are read from this directory on every request.
    case folder(String)

    private static let fileBytesMax: Int = 16 << 20

    init(_ text: String) throws(CommandFailure) {
        switch text.lowercased() {
        case "on", "true", "yes": self = .on
        case "off", "false", "no": self = .off
        case _ where text.contains("/"):
            guard FileManager.default.fileExists(atPath: "\(text)/index.html") else {
                throw .usage("--console \(text): the directory does not contain index.html")
            }
            self = .folder(text)
        default: throw .usage("--console must be on or off")
        }
    }

    var source: ConsoleSource {
        switch self {
        case .on: .embedded
        case .off: .off
        case .folder(let folder): .folder { Self.read($0, in: folder) }
        }
    }

    private static func read(_ name: String, in folder: String) -> [UInt8]? {
        // A name without a slash cannot escape the directory.
        guard !name.contains("/") else { return nil }
        return try? PrivateFile.read("\(folder)/\(name)", bytesMax: fileBytesMax)
    }
}
