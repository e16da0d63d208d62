import Cluster
import Commands
import Crypto
import EventLoop
import Intake
import JOSE
import Notation

/// What somebody who sets up a member must say, from options, a file of answers, the configuration, and a person, in this order.
struct InitAnswers {
    enum Keystore {
        case passphraseFile(String)
        case passphrase(SecretBytes)
        case generated
        /// From a drop-in of the unit. It is never written to a file.
        case ofService(SecretBytes)
        case open
    }

    var join: String?
    var address: String?
    var listen: String?
    var listenLoopback: String?
    var name: String?
    var data: String
    var keystore: Keystore?
    let peers: [String]
    let serviceAddresses: [String]
    /// True if the file of answers has `join` or `create-cluster`, and does not ask for a new cluster.
    let expectsJoin: Bool
    /// Either "true" or nil.
    let createCluster: String?
    /// The options whose values come from the configuration, and which are therefore not written to it.
    private(set) var configured: Set<String> = []
    /// The passphrase file that the configuration or the environment names, for a generated passphrase.
    private var generatedFile: String?
    /// False while nobody has said whether to found or to join.
    private var isJoinDecided: Bool

    private static let names: Set = ["join", "address", "listen", "listen-loopback", "name", "data", "passphrase", "passphrase-file", "no-passphrase", "advertise", "keystore-passphrase-file", "encrypt-keystore",
        "generate-passphrase", "peer", "service-address", ClusterCreation.option]
    static let port: UInt16 = 8443

    /// - Parameter sources: The existing configuration, and the environment.
    init(_ flags: Init, _ sources: OptionSources) throws(CommandFailure) {
        let preseed = try Self.preseed(flags.preseed)
        func answer(_ name: String, _ flag: String?) -> String? { flag ?? preseed[name]?.stringValue }
        func answers(_ name: String, _ flags: [String]) -> [String] {
            guard flags.isEmpty, let value = preseed[name] else { return flags }
            return (value.arrayValue ?? [value]).compactMap(\.stringValue)
        }
        var configured: Set<String> = []
        // The environment of `serve` comes last. It counts here, because the written configuration would override it.
        func value(_ name: String, _ answer: String?) throws(CommandFailure) -> String? {
            if answer == nil, sources.isInFile(name) { configured.insert(name) }
            return try sources.value(name, answer)
        }
        let joinAnswer: String? = preseed["join"] == "" ? flags.join : answer("join", flags.join)
        join = try FirstStartOptions.value("join", joinAnswer).map { (text) throws(CommandFailure) in try TokenArgument.read(text) }
        isJoinDecided = join != nil || flags.preseed != nil
        let creationAnswer: JSON? = preseed[ClusterCreation.option]
        let creation = try ClusterCreation(creationAnswer?.boolValue.map(String.init) ?? creationAnswer?.stringValue)
        expectsJoin = creation != .always && (preseed["join"] != nil || creationAnswer != nil)
        createCluster = flags.createCluster ?? (creation == .always ? "true" : nil)
        address = try value("advertise", answer("advertise", flags.address) ?? preseed["address"]?.stringValue)
        listen = try value("listen", answer("listen", flags.listen))
        listenLoopback = try value("listen-loopback", answer("listen-loopback", flags.listenLoopback) ?? preseed["listen-loopback"]?.integerValue.map { String($0) })
        name = try value("name", answer("name", flags.name))
        var directory = answer("data", flags.data)
        if sources.isInFile("data") { directory = try value("data", directory) }
        data = FilePaths.absolute(DataDirectory.choose(directory))
        peers = answers("peer", flags.peer)
        serviceAddresses = answers("service-address", flags.serviceAddress)
        let said = try Self.keystore(flags)
        let answered = try Self.keystore(preseed)
        keystore = said ?? answered
        if keystore == nil {
            keystore = try Self.keystore(sources, encrypts: flags.encryptKeystore)
            configured.formUnion(["encrypt-keystore", "keystore-passphrase-file"].filter(sources.isInFile))
        }
        if case .generated = keystore { generatedFile = try value("keystore-passphrase-file", nil) }
        self.configured = configured
        try checkEncryption(against: sources)
        if case .open = keystore, try Self.encrypts(flags.encryptKeystore) == true {
            throw .usage("--encrypt-keystore true needs a passphrase; pass --keystore-passphrase-file FILE, and omit --no-passphrase")
        }
    }

    /// The member would not read the passphrase, and a new keystore would not be encrypted.
    private func checkEncryption(against sources: OptionSources) throws(CommandFailure) {
        guard let keystore, try ServeSettings.flag("encrypt-keystore", sources.value("encrypt-keystore", nil)) == false else { return }
        switch keystore {
        case .open: return
        case .passphrase, .passphraseFile: guard sources.isInFile("encrypt-keystore") else { return }
        case .generated, .ofService: break
        }
        throw .usage("the configuration or the environment sets encrypt-keystore to false; remove that option to use a passphrase")
    }

    private static func encrypts(_ text: String?) throws(CommandFailure) -> Bool? {
        guard let text else { return nil }
        guard let value = Bool(text) else { throw .usage("--encrypt-keystore must be true or false") }
        return value
    }

    /// An option beats the file of answers; of two that contradict each other, none.
    private static func keystore(_ flags: Init) throws(CommandFailure) -> Keystore? {
        let isUnencrypted = try encrypts(flags.encryptKeystore) == false || flags.noPassphrase
        if flags.generatePassphrase {
            guard flags.passphraseFile == nil, !isUnencrypted else {
                throw .usage("--generate-passphrase cannot be combined with --keystore-passphrase-file, --encrypt-keystore false or --no-passphrase")
            }
            return .generated
        }
        switch (flags.passphraseFile, isUnencrypted) {
        case (nil, false): return nil
        case (nil, true): return .open
        case (let file?, false): return .passphraseFile(file)
        case (_?, true): throw .usage("--keystore-passphrase-file cannot be combined with --encrypt-keystore false or --no-passphrase")
        }
    }

    private static func keystore(_ environment: OptionSources, encrypts flag: String?) throws(CommandFailure) -> Keystore? {
        if try ServeSettings.flag("encrypt-keystore", try environment.value("encrypt-keystore", flag)) == false { return .open }
        return try environment.value("keystore-passphrase-file", nil).map(Keystore.passphraseFile)
    }

    private static func keystore(_ preseed: JSONObject) throws(CommandFailure) -> Keystore? {
        var found: [Keystore] = []
        if preseed["no-passphrase"] == true || preseed["encrypt-keystore"] == false { found.append(.open) }
        if preseed["generate-passphrase"] == true { found.append(.generated) }
        found += ["keystore-passphrase-file", "passphrase-file"].compactMap { preseed[$0]?.stringValue }.map(Keystore.passphraseFile)
        if let text = preseed["passphrase"]?.stringValue, !text.isEmpty { found.append(.passphrase(SecretBytes(Array(text.utf8)))) }
        guard found.count <= 1 else { throw .usage("--preseed: set only one of passphrase, passphrase-file, generate-passphrase and no-passphrase") }
        return found.first
    }

    private static func preseed(_ path: String?) throws(CommandFailure) -> JSONObject {
        guard let path else { return JSONObject() }
        do {
            let bytes = path == "-"
                ? try Terminal.readInput(bytesMax: SettingsFile.bytesMax)
                : try PrivateFile.read(path, bytesMax: SettingsFile.bytesMax)
            return try SettingsFile.parse(try PlainText.of(bytes), names: names.sorted())
        } catch let failure as CommandFailure {
            throw failure
        } catch {
            throw .usage("--preseed \(path): \(error)")
        }
    }

    /// Where nobody can be asked.
    func complete() throws(CommandFailure) -> InitAnswers {
        guard keystore != nil else {
            throw .usage("choose how to protect the keystore: pass --generate-passphrase, --keystore-passphrase-file FILE or --no-passphrase")
        }
        return self
    }

    /// The three questions, those that are answered already left out.
    func asked() throws(CommandFailure) -> InitAnswers {
        var answers = self
        if !isJoinDecided {
            Terminal.error("To join a cluster, paste the join token from `credence cluster add`. To bootstrap a new cluster, press Enter.")
            let token = Terminal.readSecret(prompt: "Join token: ", isPasted: true).map { String(decoding: $0.withSpan { bytes in bytes.indices.map { bytes[$0] } }, as: UTF8.self) }
            answers.join = token.flatMap { $0.isEmpty ? nil : $0 }
        }
        // Nobody dials a verifier.
        if answers.address == nil, answers.join.flatMap({ try? JoinToken(text: $0) })?.isForVerifiers != true {
            let proposal = defaultAddress
            let text = Terminal.readAnswer(prompt: "Address at which other machines reach this one [\(proposal)]: ")
            answers.address = text.isEmpty ? proposal : text
        }
        if answers.keystore == nil { answers.keystore = try Self.askKeystore() }
        return answers
    }

    private static func askKeystore() throws(CommandFailure) -> Keystore {
        Terminal.error("A passphrase encrypts the keystore and is read from a file at every start. Without one, only file permissions protect the keys.")
        guard let first = Terminal.readSecret(prompt: "Passphrase (empty for none): "), first.count > 0 else { return .open }
        let second = Terminal.readSecret(prompt: "Repeat the passphrase: ")
        guard let second, second == first else { throw .usage("the passphrases do not match; nothing was changed") }
        return .passphrase(first)
    }

    // MARK: - What follows from them

    /// The file that the passphrase is read from at every start; nil for none.
    func passphraseFile(beside config: String) -> String? {
        switch keystore {
        case nil, .open, .ofService: nil
        case .passphraseFile(let path): FilePaths.absolute(path)
        case .passphrase, .generated: generatedFile.map(FilePaths.absolute) ?? FilePaths.directory(of: config) + "/passphrase"
        }
    }

    var servicePassphrase: SecretBytes? {
        if case .ofService(let secret) = keystore { secret } else { nil }
    }

    /// If a drop-in names the unit's credential, the service would not get any other passphrase.
    mutating func adoptServicePassphrase(willStart: Bool) throws(CommandFailure) {
        if case .open = keystore { return }
        guard !configured.contains("keystore-passphrase-file"), let secret = try ServiceUnit.passphrase(willStart: willStart) else { return }
        var given: SecretBytes = secret
        if case .passphrase(let other) = keystore { given = other }
        if case .passphraseFile(let path) = keystore { given = try Passphrase.read(path) }
        guard given == secret else {
            throw .usage("the service has another passphrase in its credential, so nothing was changed; pass no passphrase to use that one")
        }
        keystore = .ofService(secret)
    }

    /// The unit reads the passphrase in one place only, and its service could not read it in somebody's home.
    mutating func bringPassphrase(to path: String) throws(CommandFailure) {
        guard case .passphraseFile(let file) = keystore, FilePaths.absolute(file) != path else { return }
        keystore = .passphrase(try Passphrase.read(file))
    }

    /// A passphrase that was typed goes into a file of mode 0600 beside the configuration, before anything is encrypted by it.
    /// One that is there already, of a try that failed, must hold the same.
    ///
    /// - Returns: whether it was made now.
    func storePassphrase(at path: String?) throws(CommandFailure) -> Bool {
        guard let path, let secret = try passphraseToStore(at: path) else { return false }
        if PrivateFile.exists(path) {
            guard try Passphrase.read(path) == secret else {
                throw .refused("\(path) already contains a different passphrase; pass --keystore-passphrase-file \(ShellWord.quoted(path)) to use it, or move the file away")
            }
            return false
        }
        do throws(FileError) {
            try PrivateFile.makeDirectory(FilePaths.directory(of: path))
            try PrivateFile.write(secret.withSpan { bytes in bytes.indices.map { bytes[$0] } }, to: path)
        } catch {
            throw .refused("cannot write the passphrase file: \(error)")
        }
        return true
    }

    /// A generated passphrase is kept for all later attempts, because a keystore may already depend on it.
    private func passphraseToStore(at path: String) throws(CommandFailure) -> SecretBytes? {
        switch keystore {
        case nil, .open, .passphraseFile, .ofService: return nil
        case .passphrase(let secret): return secret
        case .generated:
            guard !PrivateFile.exists(path) else { return nil }
            guard !PrivateFile.exists(data + "/keystore.json") else {
                throw .refused("\(data) already contains a keystore, which a new passphrase would not protect; pass the keystore's own options, or change its passphrase with `credence member rekey`")
            }
            return SecretBytes(Passphrase.generated())
        }
    }

    /// Like `serve`, `init` derives the address from a configured `listen`.
    private var defaultAddress: String {
        guard configured.contains("listen"), let listen,
            let derived = try? ServeSettings.advertised([], listen: AddressText.listening(listen)).first
        else { return "\(Terminal.hostName):\(Self.port)" }
        return derived
    }

    /// The configuration may have a list of addresses.
    var firstAddress: String {
        let first = configured.contains("advertise") ? address?.split(separator: ",").first.map { PlainText.trimmed($0) } : address
        let port = configured.contains("advertise") ? listen.flatMap { AddressText.parse(AddressText.listening($0))?.port } : nil
        return AddressText.normalized(first ?? defaultAddress, defaultPort: port ?? AddressText.defaultPort)
    }

    var listenAddress: String { listen ?? Self.listening(for: firstAddress) }

    /// For `serve`, and for its configuration.
    func options(passphraseFile: String?) -> [(name: String, value: String)] {
        let address = firstAddress
        var options = [("data", data)]
        if !configured.contains("advertise") { options.append(("advertise", address)) }
        options.append(("listen", listenAddress))
        if !peers.isEmpty { options.append(("peer", peers.joined(separator: ","))) }
        if !serviceAddresses.isEmpty { options.append(("service-address", serviceAddresses.joined(separator: ","))) }
        if let listenLoopback { options.append(("listen-loopback", listenLoopback)) }
        if let name, join == nil { options.append(("name", name)) }
        if let passphraseFile {
            options.append(("keystore-passphrase-file", passphraseFile))
        } else if servicePassphrase == nil {
            options.append(("encrypt-keystore", "false"))
        }
        return options.map { (name: $0.0, value: $0.1) }
    }
}

/// Paths as they were given, made to hold wherever they are read.
enum FilePaths {
    static func absolute(_ path: String) -> String {
        path.hasPrefix("/") ? path : Terminal.workingDirectory + "/" + path
    }

    /// Of an absolute path, without a slash at its end.
    static func directory(of path: String) -> String {
        path.split(separator: "/", omittingEmptySubsequences: false).dropLast().joined(separator: "/")
    }
}

extension InitAnswers {
    /// All addresses of this machine; but what is reached on this machine alone is offered to it alone.
    static func listening(for address: String) -> String {
        let target = try? HostPort(parsing: address)
        if let host = target?.host, host.hasPrefix("127.") || host == "::1" || host == "localhost" { return address }
        return "[::]:\(target?.port ?? port)"
    }
}

extension Passphrase {
    /// The contents of a new passphrase file.
    static func generated() -> [UInt8] { Array((Hex.encode(SecureRandom.bytes(32)) + "\n").utf8) }
}
