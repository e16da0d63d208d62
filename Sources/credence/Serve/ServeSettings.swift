import API
import Cluster
import Commands
import Crypto
import EventLoop
import HTTP
import Intake
import JOSE
import Logging
import Tokens
import TrustStore

/// The options of `serve` after flags, file and environment have been asked, in that order.
struct ServeSettings {
    let data: String
    let name: String
    /// A file or a variable may be shared by members that join and members that do not.
    private let nameFlag: String?
    let listen: String
    let advertise: [String]
    /// It was said, and is not a guess from the host's name.
    let isAdvertiseGiven: Bool
    let peers: [String]
    let clusterSecretFile: String?
    let creation: ClusterCreation
    let serviceAddresses: [String]
    let voters: Int?
    let loopbackPort: UInt16?
    let listener: ListenerOptions
    let shutdownDelay: Duration
    let requestLoops: Int
    let signatureCacheMebibytes: Int?
    let encryptsKeystore: Bool
    let passphraseFile: String?
    let logFormat: LogFormat
    let logLevel: Logger.Level
    let logKeptEntries: Int?
    let scrubSeconds: Int?
    let reserveMebibytes: Int?
    let auditRetention: AuditRetention
    let holdsFeatureLevel: Bool
    let console: ConsoleOption

    init(_ flags: Serve) throws(CommandFailure) {
        let sources = try OptionSources(file: flags.config)
        do throws(CommandFailure) { try self.init(flags, sources) } catch { throw sources.placed(error) }
    }

    init(_ flags: Serve, _ sources: OptionSources) throws(CommandFailure) {
        data = DataDirectory.choose(try sources.value("data", flags.data))
        nameFlag = flags.name
        name = try sources.value("name", flags.name) ?? String(Terminal.hostName.prefix { $0 != "." })
        listen = AddressText.listening(try sources.value("listen", flags.listen) ?? "[::]:8443")
        let port = AddressText.parse(listen)?.port ?? AddressText.defaultPort
        let advertised = try sources.values("advertise", flags.advertise).map { AddressText.normalized($0, defaultPort: port) }
        advertise = try Self.advertised(advertised, listen: listen)
        isAdvertiseGiven = !advertised.isEmpty
        peers = try sources.values("peer", flags.peer).map { AddressText.normalized($0, defaultPort: port) }
        guard peers.count <= MemberOptions.peersMax else { throw .usage("--peer: pass at most \(MemberOptions.peersMax) addresses; one reachable member is enough to find the others") }
        clusterSecretFile = try sources.value("cluster-secret-file", flags.clusterSecretFile)
        creation = try ClusterCreation(try sources.value("create-cluster", flags.createCluster))
        serviceAddresses = try sources.values("service-address", flags.serviceAddress).map { AddressText.normalized($0, defaultPort: port) }
        guard serviceAddresses.count <= MemberOptions.peersMax else { throw .usage("--service-address: pass at most \(MemberOptions.peersMax) addresses") }
        voters = try Self.voters(try sources.value("voters", flags.voters))
        loopbackPort = try Self.port(try sources.value("listen-loopback", flags.listenLoopback))
        listener = try ListenerOptions(flags, sources)
        shutdownDelay = try ShutdownDelayOption.duration(try sources.value("shutdown-delay", flags.shutdownDelay))
        requestLoops = try Self.loops(try sources.value("request-loops", flags.requestLoops))
        signatureCacheMebibytes = try Self.number(
            "signature-cache", of: "MiB", in: SharedSignatureCache.mebibytesRange, try sources.value("signature-cache", flags.signatureCache))
        encryptsKeystore = try Self.flag("encrypt-keystore", try sources.value("encrypt-keystore", flags.encryptKeystore)) ?? true
        passphraseFile = try sources.value("keystore-passphrase-file", flags.keystorePassphraseFile)
        guard let format = LogFormat(rawValue: try sources.value("log-format", flags.logFormat)?.lowercased() ?? "text") else {
            throw .usage("--log-format must be text or json")
        }
        logFormat = format
        guard let level = Logger.Level(rawValue: try sources.value("log-level", flags.logLevel)?.lowercased() ?? "info") else {
            throw .usage("--log-level must be one of \(Logger.Level.allCases.map(\.rawValue).joined(separator: ", "))")
        }
        logLevel = level
        logKeptEntries = try Self.number(
            "log-keep", of: "entries", in: MemberOptions.logKeptEntriesRange, try sources.value("log-keep", flags.logKeep))
        scrubSeconds = try Self.number(
            "scrub-every", of: "seconds", in: MemberOptions.scrubSecondsRange, try Self.seconds("scrub-every", try sources.value("scrub-every", flags.scrubEvery)))
        reserveMebibytes = try Self.number(
            "disk-reserve", of: "MiB", in: MemberOptions.reserveMebibytesRange, try sources.value("disk-reserve", flags.diskReserve))
        auditRetention = try Self.retention(try sources.value("audit-keep", flags.auditKeep))
        holdsFeatureLevel = try Self.flag("hold-feature-level", try sources.value("hold-feature-level", flags.holdFeatureLevel)) ?? false
        console = try ConsoleOption(try sources.value("console", flags.console) ?? "on")
    }

    static func flag(_ option: String, _ text: String?) throws(CommandFailure) -> Bool? {
        switch text?.lowercased() {
        case nil: nil
        case "true", "yes", "on": true
        case "false", "no", "off": false
        default: throw .usage("--\(option) must be true or false")
        }
    }

    private static func voters(_ text: String?) throws(CommandFailure) -> Int? {
        guard let text else { return nil }
        guard let count = Int(text), [1, 3, 5, 7].contains(count) else { throw .usage("--voters must be 1, 3, 5 or 7") }
        return count
    }

    static func retention(_ text: String?) throws(CommandFailure) -> AuditRetention {
        guard let text, text.lowercased() != "all" else { return .everything }
        let (entries, days) = (MemberOptions.auditEntriesRange, MemberOptions.auditDaysRange)
        if Int(text) == nil, let seconds = try? DurationText.seconds(text), seconds % 86_400 == 0, days.contains(Int(seconds / 86_400)) { return .seconds(seconds) }
        if let number = Int(text), entries.contains(number) { return .entries(UInt64(number)) }
        throw .usage(
            "--audit-keep must be all, a number of entries from 1 to \(entries.upperBound), or a number of days from 1d to \(days.upperBound)d")
    }

    /// A duration as a number of seconds.
    private static func seconds(_ option: String, _ text: String?) throws(CommandFailure) -> String? {
        try text.map { (text) throws(CommandFailure) in String(try Lifetime.seconds(text, option: "--\(option)")) }
    }

    static func number(
        _ option: String, of unit: String, in range: ClosedRange<Int>, _ text: String?
    ) throws(CommandFailure) -> Int? {
        guard let text else { return nil }
        guard let count = Int(text), range.contains(count) else {
            throw .usage("--\(option) must be a number of \(unit) from \(range.lowerBound) to \(range.upperBound)")
        }
        return count
    }

    /// A wildcard address says where to listen and nothing about where to be found: the host's name does.
    static func advertised(_ given: [String], listen: String) throws(CommandFailure) -> [String] {
        if !given.isEmpty { return given }
        let target: HostPort
        do throws(EventLoopError) {
            target = try HostPort(parsing: listen)
        } catch {
            throw .usage("--listen \(listen): expected HOST:PORT, for example 0.0.0.0:8443 or [::]:8443")
        }
        guard target.port > 0 else { throw .usage("--listen with port 0 needs --advertise") }
        let isWildcard = ["0.0.0.0", "::"].contains(target.host)
        return ["\(HostPort(host: isWildcard ? Terminal.hostName : target.host, port: target.port))"]
    }

    /// Loopback only, so a port and never an address: this listener speaks clear text.
    static func port(_ text: String?) throws(CommandFailure) -> UInt16? {
        guard let text else { return nil }
        guard let port = UInt16(text), port > 0 else {
            throw .usage("--listen-loopback takes a port from 1 to 65535; it always listens on 127.0.0.1 and ::1")
        }
        return port
    }

    /// More threads than this only take memory, and a typing error should not start a thousand.
    static let requestLoopsMax = 256

    static func loops(_ text: String?) throws(CommandFailure) -> Int {
        guard let text else { return min(Terminal.coreCount, requestLoopsMax) }
        guard let count = Int(text), (1...requestLoopsMax).contains(count) else {
            throw .usage("--request-loops must be a whole number from 1 to \(requestLoopsMax)")
        }
        return count
    }

    func logger(_ level: SharedLogLevel, to lines: ErrorLines) -> Logger {
        let format = logFormat
        return Logger(label: "credence") { _ in LineLogHandler(format: format, logLevel: level, to: lines) }
    }

    /// The options that differ and that only a start takes up.
    func restartNeeded(from former: ServeSettings) -> [String] {
        let pairs: [(String, Bool)] = [
            ("data", data == former.data), ("listen", listen == former.listen), ("advertise", advertise == former.advertise),
            ("peer", peers == former.peers), ("cluster-secret-file", clusterSecretFile == former.clusterSecretFile),
            ("create-cluster", creation == former.creation), ("service-address", serviceAddresses == former.serviceAddresses),
            ("voters", voters == former.voters),
            ("listen-loopback", loopbackPort == former.loopbackPort), ("request-loops", requestLoops == former.requestLoops),
            ("encrypt-keystore", encryptsKeystore == former.encryptsKeystore), ("keystore-passphrase-file", passphraseFile == former.passphraseFile),
            ("log-format", logFormat == former.logFormat), ("log-keep", logKeptEntries == former.logKeptEntries),
            ("scrub-every", scrubSeconds == former.scrubSeconds), ("disk-reserve", reserveMebibytes == former.reserveMebibytes),
            ("audit-keep", auditRetention == former.auditRetention), ("hold-feature-level", holdsFeatureLevel == former.holdsFeatureLevel),
            ("trusted-proxy", listener.trustedProxies.networks == former.listener.trustedProxies.networks),
            ("client-address-from", listener.trustedProxies.method == former.listener.trustedProxies.method),
            ("tls-min-version", listener.allowsTLS12 == former.listener.allowsTLS12),
            ("shutdown-delay", shutdownDelay == former.shutdownDelay),
            ("console", console == former.console), ("signature-cache", signatureCacheMebibytes == former.signatureCacheMebibytes),
        ]
        return pairs.filter { !$0.1 }.map(\.0)
    }

    func serverOptions(join: String?, saveToken: String?) throws(CommandFailure) -> ServerOptions {
        try serverOptions(withJoin: FirstStartOptions.value("join", join), saveToken: FirstStartOptions.value("save-token", saveToken))
    }

    /// The addresses at which a running cluster prevents a new one. With a cluster secret, the listed peers have just
    /// reported that they are empty.
    private var existingClusterAddresses: [String] {
        guard clusterSecretFile == nil else { return Array(serviceAddresses.prefix(1)) }
        return peers + serviceAddresses + (isAdvertiseGiven ? advertise : [])
    }

    /// Does not read the environment.
    func serverOptions(withJoin join: String?, saveToken: String?, passphrase: SecretBytes? = nil) throws(CommandFailure) -> ServerOptions {
        let clusterSecret = try FirstStartOptions.clusterSecret(file: clusterSecretFile, peers: peers)
        var member = MemberOptions(
            dataDirectory: data, name: name, advertise: advertise,
            joinToken: try join.map { (text) throws(CommandFailure) in try TokenArgument.read(text) },
            saveToken: saveToken)
        FirstStartOptions.noteIgnoredName(nameFlag, joinToken: member.joinToken)
        // Any other output may be a log that many people can read.
        member.returnsAdminToken = Terminal.isOutputTerminal
        // An ephemeral verifier discards its data at every start.
        member.encryptsKeystore = encryptsKeystore && !member.isEphemeral
        if member.isEphemeral { member.reserveBytesMax = 0 }
        member.passphrase = passphrase
        if member.encryptsKeystore, passphrase == nil { member.passphrase = try Passphrase.find(file: passphraseFile, opens: Rekeying(dataDirectory: data).isOpened) }
        member.announcesAddresses = isAdvertiseGiven
        member.peers = peers
        member.serviceAddresses = serviceAddresses
        member.mayCreateCluster = creation != .never
        member.existingClusterAddresses = existingClusterAddresses
        member.mayCreateSecondCluster = creation == .always
        member.voters = voters
        if let logKeptEntries { member.logKeptEntries = logKeptEntries }
        if let scrubSeconds { member.scrubPeriod = .seconds(scrubSeconds) }
        if let reserveMebibytes { member.reserveBytesMax = UInt64(reserveMebibytes) << 20 }
        member.auditRetention = auditRetention
        member.holdsFeatureLevel = holdsFeatureLevel
        var options = ServerOptions(
            member: member, listen: listen, loopbackPort: loopbackPort, requestLoops: requestLoops,
            ownUserID: Terminal.userID)
        options.listener = listener
        options.console = console.source
        if let signatureCacheMebibytes { options.signatureCacheMebibytes = signatureCacheMebibytes }
        options.clusterSecret = clusterSecret
        return options
    }
}

/// Flag, then file, then environment.
final class OptionSources {
    private let path: String
    private let file: JSONObject
    /// Of the options that were asked for, those whose value the file gave.
    private var fromFile: Set<String> = []

    private let environment: (String) -> String?

    static let names = [
        "data", "name", "listen", "advertise", "peer", "listen-loopback", "encrypt-keystore", "keystore-passphrase-file",
        "request-loops", "log-format", "log-level", "log-keep", "scrub-every", "disk-reserve", "audit-keep",
        "trusted-proxy", "client-address-from", "tls-min-version",
        "shutdown-delay", "cluster-secret-file", "create-cluster", "service-address", "voters",
        "hold-feature-level", "console", "signature-cache",
    ]

    /// - Parameter ignoring: The options that are not taken from the file.
    init(
        file path: String?, ignoring: Set<String> = [], environment: @escaping (String) -> String? = Terminal.environment
    ) throws(CommandFailure) {
        self.path = path ?? ""
        self.environment = environment
        guard let path else {
            file = [:]
            return
        }
        var options = try SettingsFile.read(path, names: Self.names)
        for name in ignoring { options[name] = nil }
        file = options
    }

    func isInFile(_ name: String) -> Bool { (file[name] ?? .null) != .null }

    /// Where the value stands of which a failure speaks, if it came from the file.
    func placed(_ failure: CommandFailure) -> CommandFailure {
        guard let name = fromFile.first(where: { failure.message.hasPrefix("--\($0) ") || failure.message.hasPrefix("--\($0):") }),
            let place = SettingsFile.place(of: name, in: path)
        else { return failure }
        return CommandFailure(status: failure.status, message: "--config \(path): \(place): \(failure.message.dropFirst(2))")
    }

    static func variable(_ name: String) -> String {
        "CREDENCE_" + name.uppercased().map { $0 == "-" ? "_" : String($0) }.joined()
    }

    /// Of an option that may be repeated; elsewhere than on the command line it is a list, or text with commas.
    func values(_ name: String, _ flags: [String]) throws(CommandFailure) -> [String] {
        if !flags.isEmpty { return flags }
        return try value(name, nil).map { $0.split(separator: ",").map { PlainText.trimmed($0) } } ?? []
    }

    /// Without the blanks that came along with it.
    func value(_ name: String, _ flag: String?) throws(CommandFailure) -> String? {
        try given(name, flag).map { PlainText.trimmed(PlainText.visible($0)) }
    }

    private func given(_ name: String, _ flag: String?) throws(CommandFailure) -> String? {
        if let flag { return flag }
        // The file was named on the command line, which is closer to it than what some parent process exported.
        if isInFile(name) { fromFile.insert(name) }
        switch file[name] {
        case nil, .null: return environment(Self.variable(name))
        case .string(let text): return text
        case .integer(let number): return String(number)
        case .bool(let flag): return String(flag)
        case .array(let elements): return elements.compactMap(\.stringValue).joined(separator: ",")
        case .double, .object: throw .usage("--config \(path): \"\(name)\" must be a string")
        }
    }
}
