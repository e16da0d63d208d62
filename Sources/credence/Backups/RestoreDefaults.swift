import Commands
import EventLoop

/// The passphrase files beside a configuration file. The systemd units read them there, so the file does not name them.
struct RestoreDefaults {
    private let directory: String?

    init(config: String?) { directory = config.map { FilePaths.directory(of: FilePaths.absolute($0)) } }

    /// Nil if the environment has a passphrase, which takes precedence.
    var keystorePassphraseFile: String? {
        let isInEnvironment: Bool = [Passphrase.variable, "CREDENTIALS_DIRECTORY"].contains {
            Terminal.environment($0) != nil
        }
        return isInEnvironment ? nil : readableFile("passphrase")
    }

    var backupPassphraseFile: String? { readableFile("backup.passphrase") }

    private func readableFile(_ name: String) -> String? {
        guard let directory else { return nil }
        let path: String = "\(directory)/\(name)"
        let start: [UInt8]? = try? PrivateFile.read(path, from: 0, countMax: 1)
        return start?.isEmpty == false ? path : nil
    }
}
