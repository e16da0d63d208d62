import Intake
import Notation

/// The one rule that chooses the cluster of a command. It reads no variable and no file itself.
///
/// The first of these settings selects the destination:
///
/// 1. `--remote`, `--address` or `--data`
/// 2. `CREDENCE_ADDRESS`
/// 3. `CREDENCE_REMOTE`
/// 4. `CREDENCE_API_INFO`
/// 5. `CREDENCE_DATA`
/// 6. A member in the default data directory
/// 7. `FULLNODE_API_INFO`
/// 8. The default remote
///
/// Scripts rely on this order, so a new setting must go last.
struct ConnectionChoice {
    /// The values of the flags and variables that are set.
    let settings: [ConnectionSetting: String]
    let destination: Destination
    let source: ConnectionSetting
    /// The settings for the destination that have no effect.
    private(set) var ignored: [IgnoredSetting] = []

    init(_ settings: [ConnectionSetting: String], _ files: ConnectionFiles) throws(CommandFailure) {
        self.settings = settings.filter { $0.key.isFlag || !$0.value.isEmpty }
        let (source, destination) = try Self.select(settings, files)
        self.source = source
        self.destination = destination
        try checkForConflicts()
        ignored = ignoredDestinations(files) + ignoredServerIdentities()
    }

    private static func select(_ settings: [ConnectionSetting: String], _ files: ConnectionFiles)
        throws(CommandFailure) -> (ConnectionSetting, Destination)
    {
        if let name = settings[.remoteFlag] { return (.remoteFlag, .remote(try files.remote(name))) }
        if let address = settings[.addressFlag] { return (.addressFlag, .address(address)) }
        if let path = settings[.dataFlag] { return (.dataFlag, .socket(in: files.occupiedDirectory(path))) }
        // The next setting would otherwise select a cluster that the script did not mean.
        if let variable = ConnectionSetting.destinationVariables.first(where: { settings[$0] != nil }),
            settings[variable] == ""
        {
            throw .usage("\(variable.rawValue) is empty, so no cluster was selected; give it a value, or unset it")
        }
        if let address = settings[.addressVariable] { return (.addressVariable, .address(address)) }
        if let name = settings[.remoteVariable] { return (.remoteVariable, .remote(try files.remote(name))) }
        if let text = settings[.apiInfoVariable] { return (.apiInfoVariable, try entries(text, of: .apiInfoVariable)) }
        if let path = settings[.dataVariable] { return (.dataVariable, .socket(in: files.occupiedDirectory(path))) }

        let directory: String = files.occupiedDirectory(files.defaultDataDirectory)
        let local: Destination = .socket(in: directory)
        if files.holdsMember(directory) { return (.defaultDirectory, local) }
        if let text = settings[.forestVariable] { return (.forestVariable, try entries(text, of: .forestVariable)) }
        // A container may have only the socket of a member.
        if files.exists(MemberContact.socketPath(dataDirectory: directory)) { return (.defaultDirectory, local) }
        if let name: String = try files.defaultRemote() { return (.defaultRemote, .remote(try files.remote(name))) }
        return (.defaultDirectory, local)
    }

    private static func entries(_ text: String, of variable: ConnectionSetting) throws(CommandFailure) -> Destination {
        let list: [APIInfo] = try APIInfo.list(parsing: text, of: variable.rawValue)
        return .apiInfo(first: list[0], others: Array(list.dropFirst()))
    }

    private func checkForConflicts() throws(CommandFailure) {
        let hasServerIdentity: Bool = settings[.fingerprintFlag] != nil || settings[.caFlag] != nil
        switch source {
        case .remoteFlag where hasServerIdentity || settings[.addressFlag] != nil || settings[.dataFlag] != nil:
            throw .usage(
                "--remote already sets the address and the expected certificate; omit --address, --data, --fingerprint and --ca"
            )
        case .remoteVariable where hasServerIdentity:
            throw .usage(
                "CREDENCE_REMOTE already sets the expected certificate; unset it, or omit --fingerprint and --ca")
        case .defaultRemote where hasServerIdentity:
            throw .usage(
                "the default remote already sets the expected certificate; pass --address, or omit --fingerprint and --ca"
            )
        case .addressFlag:
            guard let path: String = settings[.dataFlag] else { return }
            let socket: String = MemberContact.socketPath(dataDirectory: path)
            guard (destination.socketPath ?? destination.name) != socket else { return }
            throw .usage("--address and --data refer to different members; pass only one of them")
        default: return
        }
    }

    /// `FULLNODE_API_INFO` is never listed, because it usually belongs to a Filecoin node on the same machine.
    private func ignoredDestinations(_ files: ConnectionFiles) -> [IgnoredSetting] {
        var losers: [ConnectionSetting] = []
        if let address = settings[.addressVariable], !destination.isAt(address) { losers.append(.addressVariable) }
        if let name = settings[.remoteVariable], destination.entry?.name != name { losers.append(.remoteVariable) }
        if settings[.apiInfoVariable] != nil, ![source, repeatedEntry?.variable].contains(.apiInfoVariable) {
            losers.append(.apiInfoVariable)
        }
        // These two are defaults, and a flag is the ordinary way to override a default.
        if !source.isFlag {
            let directory: String? = settings[.dataVariable].map(files.occupiedDirectory)
            if let directory, files.holdsMember(directory), destination.socketPath != socketPath(in: directory) {
                losers.append(.dataVariable)
            }
            if let name = try? files.defaultRemote(), destination.entry?.name != name { losers.append(.defaultRemote) }
        }
        return losers.map { IgnoredSetting(setting: $0, winner: source) }
    }

    private func socketPath(in directory: String) -> String { MemberContact.socketPath(dataDirectory: directory) }

    /// A Unix socket has no server certificate, and a remote has its own. Elsewhere, the first setting applies.
    private func ignoredServerIdentities() -> [IgnoredSetting] {
        let given: [ConnectionSetting] = [.caFlag, .fingerprintFlag, .fingerprintVariable].filter {
            settings[$0] != nil
        }
        let usesNone: Bool = destination.entry != nil || destination.socketPath != nil
        guard let winner: ConnectionSetting = usesNone ? source : given.first else { return [] }
        let pinned: String? = destination.entry?.fingerprint ?? fingerprint(in: winner)
        return given.filter { $0 != winner && (pinned == nil || fingerprint(in: $0) != pinned) }
            .map { IgnoredSetting(setting: $0, winner: winner) }
    }

    private func fingerprint(in setting: ConnectionSetting) -> String? {
        settings[setting].flatMap(FingerprintText.whole)
    }

    /// The options that keep the user's next command from reaching another cluster than this one did. Nil if it would reach
    /// the same one, or none.
    func optionsToRepeat(_ files: ConnectionFiles) -> [String]? {
        var flags: [(ConnectionSetting, String?)] = [.caFlag, .fingerprintFlag].map { ($0, settings[$0]) }
        if case .apiInfo = destination {
            flags.insert((.addressFlag, destination.name), at: 0)
        } else if let flag: ConnectionSetting = source.destinationFlag {
            flags.insert((flag, settings[source]), at: 0)
        } else {
            return nil
        }
        // A variable may have been set for one command, and may hide the value that the shell has exported.
        guard !source.isFlag || hasOtherDefault(files) else { return nil }
        return flags.flatMap { flag, value in value.map { [flag.rawValue, $0] } ?? [] }
    }

    private func hasOtherDefault(_ files: ConnectionFiles) -> Bool {
        let remaining: [ConnectionSetting: String] = settings.filter { !$0.key.isFlag && $0.key != source }
        guard let (_, other) = try? Self.select(remaining, files), other != destination else { return false }
        return other.socketPath.map(files.exists) ?? true
    }

    /// The entry of `CREDENCE_API_INFO` or `FULLNODE_API_INFO` whose address `--address` repeats.
    var repeatedEntry: (variable: ConnectionSetting, token: String?)? {
        guard source == .addressFlag else { return nil }
        for variable in [ConnectionSetting.apiInfoVariable, .forestVariable] {
            let entries: [APIInfo]? = try? settings[variable].map {
                try APIInfo.list(parsing: $0, of: variable.rawValue)
            }
            if let entry = entries?.first(where: { destination.isAt($0.address.authority) }) {
                return (variable, entry.token)
            }
        }
        return nil
    }

    /// The line for standard error. It has no value of a setting that can hold a token.
    func notice(about ignored: IgnoredSetting) -> String {
        let isOrdinary: Bool = ignored.winner.isFlag || ignored == .defaultRemoteForVariable
        let level: String = isOrdinary ? "NOTE" : "WARNING"
        let effect: String = ignored.winner == source ? "selects \(destination.description)" : "takes precedence"
        // The address in CREDENCE_API_INFO can be used without its token.
        let subject: String = (ignored.setting == source ? "the token in " : "") + ignored.setting.rawValue
        let text = "\(level): \(subject) is ignored, because \(ignored.winner.rawValue) \(effect)"
        return Redaction.applied(to: Table.printable(text))
    }
}
