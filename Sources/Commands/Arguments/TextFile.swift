import Intake

/// A small file that a command sends.
enum TextFile {
    static let bytesMax = 64 << 10

    static func read(_ path: String, bytesMax: Int = bytesMax) throws(CommandFailure) -> String {
        PlainText.of(try FileArgument.read(path, bytesMax: bytesMax))
    }
}
