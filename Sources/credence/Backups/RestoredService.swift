import Cluster
import Commands
import Crypto
import EventLoop
import Notation

/// Prepares the machine for `snapshot restore --start`, and then starts the restored member as the systemd service.
struct RestoredService {
    private let service: MemberService
    private let config: ConfigurationFile
    /// The configuration with the options of the restored member.
    private let text: String
    /// The server certificate must cover these, so that no later step has to replace it.
    let serverAddresses: [String]

    /// Changes nothing.
    ///
    /// - Parameter options: The member's options that the configuration lacks, or that a flag has set.
    init(
        config path: String, dataDirectory: String, advertise: [String], options: [(name: String, value: String)],
        sources: OptionSources
    ) throws(CommandFailure) {
        config = ConfigurationFile(path: FilePaths.absolute(path))
        service = MemberService(configPath: config.path, dataDirectory: dataDirectory)
        try service.checkUnit()
        if !DataDirectory.holdsMember(dataDirectory) { try service.checkIsStopped() }
        let extended: String = try config.adding(options)
        text = ConfigurationFile.forbiddingCreation(in: extended) ?? extended
        let others: [String] = try sources.values("service-address", []) + sources.values("peer", [])
        serverAddresses = advertise + others.map { AddressText.normalized($0, defaultPort: AddressText.defaultPort) }
    }

    /// The file from which the unit reads the keystore passphrase. If it is missing, this generates one.
    func passphraseFile() throws(CommandFailure) -> String {
        let path: String = FilePaths.directory(of: config.path) + "/passphrase"
        if PrivateFile.exists(path) { return path }
        do throws(FileError) { try PrivateFile.write(Passphrase.generated(), to: path) } catch {
            throw .refused("cannot write the passphrase file: \(error)")
        }
        Terminal.error("The keystore passphrase is in \(path). Keep a copy elsewhere.")
        return path
    }

    /// A service without a member keeps restarting, and could open the directory during the restore.
    func stopIfEmpty() throws(CommandFailure) {
        if !DataDirectory.holdsMember(service.dataDirectory) { try service.stop() }
    }

    func start() async throws(CommandFailure) {
        try config.write(text)
        try await service.start()
    }
}
