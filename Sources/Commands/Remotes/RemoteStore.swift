import Crypto
import EventLoop
import Intake
import JOSE
import TLS

/// The clusters that this user's commands know by name, each pinned, and the key by which they know this user.
///
/// Files of mode 0600 in `$CREDENCE_CONFIG_DIR`, else `$XDG_CONFIG_HOME/credence`, else `~/.config/credence`:
/// `remotes.json`, `client.crt`, `client.key`.
struct RemoteStore {
    struct Entry: Equatable {
        var name: String
        /// `HOST:PORT`; asked in this order until one answers.
        var addresses: [String]
        /// SHA-256 of the certificate that its members show, lower hexadecimal.
        var fingerprint: String
        /// SHA-256 of the cluster's CA, by which a renewed certificate is recognised; nil when it was not told.
        var authority: String?
        /// A bearer token; nil when the user's key is trusted.
        var token: String?
        /// The certificates of `remote add --ca` in PEM.
        var trustedCertificates: [String] = []
        /// True only if the system's CAs verified the server when the remote was added. Otherwise they must not widen the pins.
        var usesSystemAuthorities = false
    }

    static let trustedCertificatesMax = 16

    static let entriesMax = 256
    static let fileBytesMax = 1 << 20

    let directory: String

    init() {
        if let directory = Terminal.environment("CREDENCE_CONFIG_DIR") {
            self.directory = directory
        } else if let base = Terminal.environment("XDG_CONFIG_HOME") {
            directory = base + "/credence"
        } else {
            directory = (Terminal.environment("HOME") ?? "") + "/.config/credence"
        }
    }

    private var path: String { directory + "/remotes.json" }
    private var certificatePath: String { directory + "/client.crt" }
    private var keyPath: String { directory + "/client.key" }

    // MARK: - Remotes

    /// By name.
    func entries() throws(CommandFailure) -> [Entry] {
        guard PrivateFile.exists(path) else { return [] }
        do {
            let json = try JSON(parsing: PrivateFile.read(path, bytesMax: Self.fileBytesMax))
            var reader = try JSONObjectReader(json)
            return try reader.array("remotes", max: Self.entriesMax).map { try Entry(json: $0) }.sorted { $0.name < $1.name }
        } catch {
            throw .refused("cannot load \(path): \(error); move the file away and add the remotes again")
        }
    }

    func entry(named name: String) throws(CommandFailure) -> Entry {
        guard let entry = try entries().first(where: { $0.name == name }) else {
            throw .usage("unknown remote \(Table.printable(name)); see `credence remote list`")
        }
        return entry
    }

    /// The file is not `lock`, because a member whose data directory is this one holds that.
    func locked<Value>(_ body: () async throws(CommandFailure) -> Value) async throws(CommandFailure) -> Value {
        do throws(FileError) { try PrivateFile.makeDirectory(directory) } catch { throw .refused("\(error)") }
        guard Terminal.isWritable(directory) else { throw .refused("cannot write to \(directory); check its permissions, or set CREDENCE_CONFIG_DIR") }
        return try await CommandLock(directory: directory, name: "remotes.lock").locked(body)
    }

    /// In the place of one with the same name.
    func put(_ entry: Entry) throws(CommandFailure) {
        let others = try entries().filter { $0.name != entry.name }
        guard others.count < Self.entriesMax else { throw .refused("you already have the maximum of \(Self.entriesMax) remotes; remove one first") }
        try write(others + [entry])
    }

    func remove(_ name: String) throws(CommandFailure) {
        if (try? defaultName()) == name { try setDefault(nil) }
        try write(try entries().filter { $0.name != name })
        for suffix in ["json", "pem"] { try discard(path(of: name, extension: suffix)) }
    }

    private func write(_ entries: [Entry]) throws(CommandFailure) {
        let json: JSON = .object(["remotes": .array(entries.sorted { $0.name < $1.name }.map(\.json))])
        try write(json.encoded(), to: path)
    }

    func write(_ bytes: [UInt8], to path: String) throws(CommandFailure) {
        do throws(FileError) {
            try PrivateFile.makeDirectory(directory)
            try PrivateFile.write(bytes, to: path)
        } catch {
            throw .refused("cannot write \(path): \(error)")
        }
    }

    // MARK: - The user's own key

    /// Nil when none was ever made.
    func identity() throws(CommandFailure) -> TLSIdentity? {
        guard PrivateFile.exists(keyPath) else { return nil }
        return try ClientIdentity.read(certificate: certificatePath, key: keyPath)
    }

    /// Made when a remote first needs it. Key first: a certificate without its key would be of no use.
    func makeIdentity() throws(CommandFailure) -> TLSIdentity {
        if let identity = try identity() { return identity }
        let identity = try ClientIdentity.generate()
        try write(Array(identity.certificatePEM.utf8), to: certificatePath)
        try write(Array(identity.keyPEM.utf8), to: keyPath)
        return identity
    }
}

extension RemoteStore.Entry {
    init(json: JSON) throws(JSONFieldError) {
        var reader = try JSONObjectReader(json)
        // As many as an add token of any version may have brought.
        self.init(
            name: try reader.string("name"), addresses: try reader.strings("addresses"), fingerprint: try reader.string("fingerprint"),
            authority: try reader.optionalString("authority"), token: try reader.optionalString("token", max: 64 << 10),
            trustedCertificates: try reader.optionalStrings("ca", max: RemoteStore.trustedCertificatesMax, each: 2 * Certificate.derBytesMax) ?? [],
            usesSystemAuthorities: try reader.optionalBool("system_ca") ?? false)
        try reader.finish()
    }

    var json: JSON {
        var object: JSONObject = ["name": .string(name), "addresses": .strings(addresses), "fingerprint": .string(fingerprint)]
        object["authority"] = authority.map(JSON.string)
        if !trustedCertificates.isEmpty { object["ca"] = .strings(trustedCertificates) }
        if usesSystemAuthorities { object["system_ca"] = true }
        object["token"] = token.map(JSON.string)
        return .object(object)
    }

    /// Never the token: lists are copied into tickets.
    func shown(isSignedIn: Bool, isDefault: Bool, learned: [String]) -> JSON {
        let saved: JSON = token == nil ? "certificate" : "token"
        return .object([
            "name": .string(name), "addresses": .strings(addresses), "fingerprint": .string(fingerprint),
            "authentication": isSignedIn ? "login" : saved, "default": .bool(isDefault),
            "learned_addresses": .strings(learned),
        ])
    }

    var place: ClusterPlace { ClusterPlace(addresses: addresses.map { $0.lowercased() }, fingerprints: [fingerprint, authority].compactMap(\.self)) }

    /// The pinned certificate, a newer one of the pinned CA, or one for this host from a CA that the user trusts.
    func verification(of address: String, at now: Int64) -> PeerVerification {
        let (fingerprint, authority) = (fingerprint, authority)
        let host = HostVerification(address: address, at: now)
        let given = trustedCertificates.compactMap { try? Certificate(pem: $0) }
        let usesSystem = usesSystemAuthorities
        return .custom { chain in
            if PeerVerification.leafFingerprint(fingerprint).accepts(chain) { return true }
            if let authority, PeerVerification.authority(sha256Hex: authority, validAt: now).accepts(chain) { return true }
            return usesSystem ? host.systemAccepts(chain) : !given.isEmpty && host.accepts(chain, given: given)
        }
    }
}

/// A client certificate and its key, in PEM files.
enum ClientIdentity {
    private static let years: Int64 = 10
    /// 2025-01-01, before the first release: a clock that runs ahead here must not make a certificate that begins later than
    /// today on the members.
    private static let beginning: Int64 = 1_735_689_600

    static func generate() throws(CommandFailure) -> TLSIdentity {
        do throws(CryptoError) {
            let key = try PrivateKey.generate(.p256)
            let now = WallClock.nowSeconds()
            let name = Terminal.environment("USER").map { "\($0)@\(Terminal.hostName)" } ?? Terminal.hostName
            let template = CertificateTemplate(
                commonName: String(name.prefix(64)), notBeforeAt: min(Self.beginning, now), notAfterAt: now + Self.years * 365 * 86_400,
                usages: [.clientAuth])
            return TLSIdentity(chain: [try Certificate.issue(template, publicKey: key.publicKey, issuer: nil, key: key)], key: key)
        } catch {
            throw .refused("cannot generate a client key: \(error)")
        }
    }

    /// - Parameter key: may be the file of the certificate.
    static func read(certificate: String, key: String) throws(CommandFailure) -> TLSIdentity {
        let (file, key) = try certificate == key
            ? FileArgument.identity(certificate) : (FileArgument.certificates(certificate), FileArgument.key(key))
        do throws(CertificateFile.Flaw) {
            return TLSIdentity(chain: try file.chain(of: key.publicKey), key: key)
        } catch {
            throw .usage("\(certificate): \(error)")
        }
    }
}

extension TLSIdentity {
    var certificatePEM: String { chain[0].pem }

    var keyPEM: String { key.pkcs8().withSpan { bytes in PEM.encode(label: "PRIVATE KEY", bytes.indices.map { bytes[$0] }) } }
}
