import Crypto
import EventLoop
import Intake
import Synchronization

/// Gives `ConnectionChoice` the flags, variables and files of this process, and prints what it ignores.
extension ConnectionOptions {
    /// A command may connect several times, and must print each notice once.
    private static let printedNotices: Mutex<Set<String>> = Mutex([])

    /// - Parameter usesToken: False if the command sends no credential, and so must not read one from standard input.
    func choice(usesToken: Bool) throws(CommandFailure) -> ConnectionChoice {
        guard clientKey == nil || clientCertificate != nil else { throw .usage("--key requires --cert") }
        var settings: [ConnectionSetting: String] = ConnectionChoice.variables
        settings[.remoteFlag] = remoteName
        settings[.addressFlag] = address
        settings[.dataFlag] = data
        settings[.fingerprintFlag] = fingerprint
        settings[.caFlag] = ca
        settings[.certificateFlag] = clientCertificate
        settings[.tokenFlag] = token
        var choice = try ConnectionChoice(settings, files)
        let isAdministrator: Bool = choice.destination.socketPath.map(files.isAdministrator) ?? false
        if token == "-", usesToken, !isAdministrator {
            settings[.tokenFlag] = try StandardInput.token()
            choice = try ConnectionChoice(settings, files)
        }
        SuggestedCommands.use(options: choice.optionsToRepeat(files))
        Self.report(choice.ignored, of: choice)
        return choice
    }

    static func report(_ ignored: [IgnoredSetting], of choice: ConnectionChoice) {
        for notice in ignored.map(choice.notice) where printedNotices.withLock({ $0.insert(notice).inserted }) {
            Terminal.error(notice)
        }
    }

    var files: ConnectionFiles {
        var files = ConnectionFiles.ofUser
        files.signIn = { (destination) throws(CommandFailure) in try LoginStore().login(at: try place(of: destination))
        }
        return files
    }

    /// The addresses of the destination, and every certificate that would authenticate a server there.
    func place(of destination: Destination) throws(CommandFailure) -> ClusterPlace {
        if let entry: RemoteStore.Entry = destination.entry { return entry.place }
        if let path: String = destination.socketPath {
            return ClusterPlace(addresses: ["unix:" + path], fingerprints: [])
        }
        let addresses: [String] = [Self.hostPort(destination.name).lowercased()]
        if usesSystemAuthorities {
            return ClusterPlace(addresses: addresses, fingerprints: [ClusterPlace.systemAuthorities])
        }
        if let ca {
            let given: [String] = try certificates(inAuthorityFile: ca).map(\.fingerprint)
            return ClusterPlace(addresses: addresses, fingerprints: ClusterPlace.summary(given))
        }
        let pinned: String? = FingerprintText.whole(fingerprint ?? Terminal.environment("CREDENCE_FINGERPRINT") ?? "")
        return ClusterPlace(addresses: addresses, fingerprints: [pinned].compactMap(\.self))
    }
}

extension ConnectionChoice {
    /// The variables of this process.
    static var variables: [ConnectionSetting: String] {
        var settings: [ConnectionSetting: String] = [:]
        for variable in ConnectionSetting.variables { settings[variable] = Terminal.environment(variable.rawValue) }
        for variable in ConnectionSetting.destinationVariables where Terminal.isSetButEmpty(variable.rawValue) {
            settings[variable] = ""
        }
        return settings
    }
}

extension ConnectionFiles {
    /// The files of this user, without their sign-ins.
    static var ofUser: ConnectionFiles {
        let store = RemoteStore()
        return ConnectionFiles(
            defaultDataDirectory: DataDirectory.standard, occupiedDirectory: DataDirectory.occupied,
            holdsMember: DataDirectory.holdsMember, exists: PrivateFile.exists,
            isAdministrator: { Terminal.userID == 0 || Terminal.owner(of: $0) == Terminal.userID },
            defaultRemote: store.defaultName, remote: store.entry, signIn: { _ in nil })
    }
}
