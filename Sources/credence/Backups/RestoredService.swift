import API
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
    /// False if the keystore is not encrypted, or if the configuration names a passphrase file of its own.
    private let usesUnitPassphrase: Bool
    /// True if the data directory has no member that could run.
    private let isEmpty: Bool
    private let passphrasePath: String
    private let dropInPassphrase: SecretBytes?
    /// Nil unless the unit needs the passphrase file, and that is missing.
    private let newPassphraseLine: [UInt8]?

    /// Changes nothing.
    ///
    /// - Parameter options: The member's options that the configuration lacks, or that a flag has set.
    init(
        config path: String, dataDirectory: String, advertise: [String], options: [(name: String, value: String)],
        encrypts: Bool, sources: OptionSources
    ) throws(CommandFailure) {
        config = ConfigurationFile(path: FilePaths.absolute(path))
        service = MemberService(configPath: config.path, dataDirectory: dataDirectory)
        try service.checkUnit()
        isEmpty = !DataDirectory.holdsMember(dataDirectory) || StoredMember.isBeingRestored(in: dataDirectory)
        if isEmpty { try service.checkIsStopped() }
        let extended: String = try config.adding(options)
        text = ConfigurationFile.forbiddingCreation(in: extended) ?? extended
        usesUnitPassphrase = encrypts && !sources.isInFile("keystore-passphrase-file")
        passphrasePath = FilePaths.directory(of: config.path) + "/passphrase"
        dropInPassphrase = usesUnitPassphrase ? try ServiceUnit.passphrase(willStart: true) : nil
        let lacksPassphrase: Bool =
            usesUnitPassphrase && dropInPassphrase == nil && !PrivateFile.exists(passphrasePath)
        newPassphraseLine = lacksPassphrase ? Passphrase.generated() : nil
        let others: [String] = try sources.values("service-address", []) + sources.values("peer", [])
        serverAddresses = advertise + others.map { AddressText.normalized($0, defaultPort: AddressText.defaultPort) }
    }

    /// The keystore passphrase that the unit will read, or nil if it needs none.
    func passphrase() throws(CommandFailure) -> SecretBytes? {
        if let newPassphraseLine { return SecretBytes(Array(newPassphraseLine.dropLast())) }
        guard usesUnitPassphrase else { return nil }
        if let dropInPassphrase { return dropInPassphrase }
        return try Passphrase.read(passphrasePath)
    }

    /// A service without a member keeps restarting, and could open the directory during the restore.
    func stopIfEmpty() throws(CommandFailure) {
        if isEmpty { try service.stop() }
    }

    /// A directory with a member is refused later, with better advice.
    func checkCanListen(on listen: String) async throws(CommandFailure) {
        guard isEmpty else { return }
        let member = MemberOptions(
            dataDirectory: service.dataDirectory, name: "", advertise: [], joinToken: nil, saveToken: nil)
        let options = ServerOptions(
            member: member, listen: listen, loopbackPort: nil, requestLoops: 1, ownUserID: Terminal.userID)
        do throws(ServerError) {
            try await CredenceServer.probe(options)
        } catch {
            throw .refused("\(error); nothing was restored")
        }
    }

    /// Runs after the confirmation and before the member is written, so that the service can start any member that exists.
    func configure() throws(CommandFailure) {
        try config.write(text, otherwise: "Nothing was restored")
        guard let newPassphraseLine else { return }
        do throws(FileError) {
            try PrivateFile.write(newPassphraseLine.span, to: passphrasePath, replacing: false)
        } catch {
            if error.isTaken {
                throw .refused(
                    "\(passphrasePath) was created in the meantime, so nothing was restored; repeat the command to use it"
                )
            }
            throw .refused("cannot write the passphrase file, so nothing was restored: \(error)")
        }
        Terminal.error("The keystore passphrase is in \(passphrasePath). Keep a copy elsewhere.")
    }

    func start() async throws(CommandFailure) { try await service.start() }
}
