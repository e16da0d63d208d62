import Intake

/// A small file that a command sends.
enum TextFile {
    static let bytesMax = 64 << 10

    static func read(_ path: String, bytesMax: Int = bytesMax) throws(CommandFailure) -> String {
        let bytes: [UInt8] = try FileArgument.read(path, bytesMax: bytesMax)
        do throws(PlainText.EncodingError) {
            return try PlainText.of(bytes)
        } catch {
            throw .usage("\(StreamArgument.name(ofInput: path)): \(error)")
        }
    }
}
