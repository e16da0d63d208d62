import EventLoop
import Intake

/// The default remote. Its name has a file of its own, because older versions reject unknown fields in `remotes.json`.
extension RemoteStore {
    private static let defaultBytesMax: Int = 1_024

    private var defaultPath: String { directory + "/default-remote" }

    func defaultName() throws(CommandFailure) -> String? {
        guard PrivateFile.exists(defaultPath) else { return nil }
        do throws(FileError) {
            let bytes: [UInt8] = try PrivateFile.read(defaultPath, bytesMax: Self.defaultBytesMax)
            let name: String = PlainText.trimmed(String(decoding: bytes, as: UTF8.self))
            return name.isEmpty ? nil : name
        } catch {
            throw .refused("cannot load \(defaultPath): \(error); run `credence remote switch` again")
        }
    }

    /// - Parameter name: Nil for no default.
    func setDefault(_ name: String?) throws(CommandFailure) {
        guard let name else { return try discard(defaultPath) }
        try write(Array("\(name)\n".utf8), to: defaultPath)
    }

    func discard(_ path: String) throws(CommandFailure) {
        guard PrivateFile.exists(path) else { return }
        do throws(FileError) {
            try PrivateFile.remove(path)
        } catch {
            throw .refused("cannot remove \(path): \(error)")
        }
    }
}
