package import ArgumentParser
import Crypto
import EventLoop
import HTTP
import Intake
import TLS

/// Which member a command talks to, and as whom.
package struct ConnectionOptions: ParsableArguments {
    @Option(
        help:
            "Member to connect to: https://HOST:PORT, HOST:PORT or unix:PATH. Default: the Unix socket in --data, then $CREDENCE_ADDRESS, then the address in $CREDENCE_API_INFO, then a member in the default data directory, then $FULLNODE_API_INFO.")
    package var address: String?

    @Option(help: "Bearer token. Default: $CREDENCE_TOKEN, then the token in $CREDENCE_API_INFO or $FULLNODE_API_INFO if its address is used.")
    package var token: String?

    @Option(help: "SHA-256 fingerprint of the cluster's server certificate, as shown by Credence, openssl or a browser. Default: $CREDENCE_FINGERPRINT.")
    package var fingerprint: String?

    @Option(help: "File with one or more CA certificates for verifying the server certificate, instead of --fingerprint. `credence remote add` saves them for later commands. Default: the system's CAs, or the file in $SSL_CERT_FILE.", completion: .file())
    var ca: String?

    @Option(name: .customLong("remote"), help: "Name of a saved cluster from `credence remote list`. Default: $CREDENCE_REMOTE.")
    var remoteName: String?

    @Option(name: .customLong("cert"), help: "Client certificate file for mTLS. Also pass --key, unless the file contains the private key.", completion: .file())
    var clientCertificate: String?

    @Option(name: .customLong("key"), help: "Private key file for --cert.", completion: .file())
    var clientKey: String?

    @Option(help: "Connect through the Unix socket in this data directory. Default: $CREDENCE_DATA, then /var/lib/credence for root.")
    package var data: String?

    @Option(help: "Output format: table, json, yaml or csv.")
    package var format: OutputFormat = .table

    package init() {}
}

extension ConnectionOptions {
    package func remote() throws(CommandFailure) -> Remote {
        if let name = try chosenRemote() { return try remote(named: name) }
        let destination = try destination()
        let token = try Self.bearer(token ?? Terminal.environment("CREDENCE_TOKEN") ?? destination.token)
        var remote = try remote(at: destination.address, token: token)
        if address == nil, data == nil, Terminal.environment("CREDENCE_ADDRESS") == nil {
            remote.fallbacks = try APIInfo.fromEnvironment().dropFirst().map { (info) throws(CommandFailure) in
                let token = try Self.bearer(self.token ?? Terminal.environment("CREDENCE_TOKEN") ?? info.token)
                return try self.remote(at: info.address.authority, token: token)
            }
        }
        if token == nil, clientCertificate == nil { remote.login = try LoginStore().login(at: try place(of: destination.address)) }
        return remote
    }

    /// For signing in and out: the member without any credential, and by what its cluster is recognised.
    func anonymous(presentingCertificate: Bool = false) throws(CommandFailure) -> (remote: Remote, place: ClusterPlace) {
        if let name = try chosenRemote() {
            let entry = try RemoteStore().entry(named: name)
            return (try remote(entry, as: presentingCertificate ? identity() : nil, token: nil), entry.place)
        }
        let address = try destination().address
        return (try remote(at: address, token: nil), try place(of: address))
    }

    /// The address, and every certificate that would authenticate a server there.
    private func place(of address: String) throws(CommandFailure) -> ClusterPlace {
        if address.hasPrefix("unix:") || address.hasPrefix("/") { return ClusterPlace(addresses: ["unix:" + Self.socketPath(address)], fingerprints: []) }
        let given = try ca.map { (path) throws(CommandFailure) in try FileArgument.trustedCertificates(path).map(\.fingerprint) }
        let pinned = FingerprintText.whole(fingerprint ?? Terminal.environment("CREDENCE_FINGERPRINT") ?? "")
        return ClusterPlace(addresses: [Self.hostPort(address).lowercased()], fingerprints: usesSystemAuthorities ? [ClusterPlace.systemAuthorities] : given.map(ClusterPlace.summary) ?? [pinned].compactMap(\.self))
    }

    /// As it goes behind `Bearer`, which may have come along with it.
    private static func bearer(_ text: String?) throws(CommandFailure) -> String? {
        guard let text else { return nil }
        do throws(PastedToken.Flaw) { return try PastedToken.jws(in: text) } catch { throw .usage("--token: \(error)") }
    }

    /// What the command line says beats what the environment says; of two that say different things on one of them, none.
    private func chosenRemote() throws(CommandFailure) -> String? {
        if let remoteName {
            guard address == nil, data == nil, fingerprint == nil, ca == nil else {
                throw .usage("--remote already sets the address and the expected certificate; omit --address, --data, --fingerprint and --ca")
            }
            return remoteName
        }
        guard address == nil, data == nil, Terminal.environment("CREDENCE_ADDRESS") == nil,
            let name = Terminal.environment("CREDENCE_REMOTE") else { return nil }
        guard fingerprint == nil, ca == nil else {
            throw .usage("CREDENCE_REMOTE already sets the expected certificate; unset it, or omit --fingerprint and --ca")
        }
        return name
    }

    private func remote(named name: String) throws(CommandFailure) -> Remote {
        let store = RemoteStore()
        let entry = try store.entry(named: name)
        let own = try identity()
        let given = try Self.bearer(token)
        // Whoever has signed in acts as himself, and not as what was kept for the remote before.
        let login = own == nil && given == nil ? try LoginStore().login(at: entry.place) : nil
        let token = given ?? (login == nil ? entry.token : nil)
        let identity = own == nil && token == nil && login == nil ? try store.identity() : own
        var remote = try remote(entry, as: identity, token: token)
        remote.login = login
        return remote
    }

    private func remote(_ entry: RemoteStore.Entry, as identity: TLSIdentity?, token: String?) throws(CommandFailure) -> Remote {
        try Remote(entry, named: entry.name, as: identity, token: token)
    }

    private func identity() throws(CommandFailure) -> TLSIdentity? {
        switch (clientCertificate, clientKey) {
        case (nil, nil): nil
        case (let certificate?, let key): try asUsage { () throws(CommandFailure) in try ClientIdentity.read(certificate: certificate, key: key ?? certificate) }
        case (nil, _?): throw .usage("--key requires --cert")
        }
    }

    /// An option that does not do is usage, whatever is wrong with its file.
    private func asUsage<Value>(_ read: () throws(CommandFailure) -> Value) throws(CommandFailure) -> Value {
        do throws(CommandFailure) { return try read() } catch { throw .usage(error.message) }
    }

    func destination() throws(CommandFailure) -> Destination {
        if let address, let data, Self.socketPath(address) != MemberContact.socketPath(dataDirectory: data) {
            throw .usage("--address and --data refer to different members; pass only one of them")
        }
        let address = address ?? (data == nil ? Terminal.environment("CREDENCE_ADDRESS") : nil)
        let info = address == nil && data == nil ? try APIInfo.fromEnvironment().first : nil
        return Destination(address: address, data: data, info: info) {
            MemberContact.socketPath(dataDirectory: DataDirectory.choose($0))
        }
    }

    private static func socketPath(_ address: String) -> String { address.hasPrefix("unix:") ? String(address.dropFirst(5)) : address }

    private func endpoint(_ text: String) throws(CommandFailure) -> HTTPEndpoint {
        if text.hasPrefix("unix:") { return .unix(path: String(text.dropFirst(5))) }
        if text.hasPrefix("/") { return .unix(path: text) }
        return try RemoteEndpoint.of(text, try identity(), try pin(text))
    }

    static func hostPort(_ text: String) -> String {
        AddressText.normalized(text)
    }

    /// The server is always verified: a token sent to whoever answers is a token given away.
    func pin(_ address: String) throws(CommandFailure) -> PeerVerification {
        if let ca { return try authority(ca, address) }
        guard let text = fingerprint ?? Terminal.environment("CREDENCE_FINGERPRINT") else {
            let host = HostVerification(address: address, at: WallClock.nowSeconds())
            return .custom { host.systemAccepts($0) }
        }
        guard let pinned = FingerprintText.whole(text) else {
            throw .usage(FingerprintText.hint(for: text) ?? "--fingerprint must be the SHA-256 hash of the DER-encoded certificate (64 hexadecimal digits)")
        }
        return .leafFingerprint(pinned)
    }

    private func authority(_ path: String, _ address: String) throws(CommandFailure) -> PeerVerification {
        let given = try asUsage { () throws(CommandFailure) in try FileArgument.trustedCertificates(path) }
        let host = HostVerification(address: address, at: WallClock.nowSeconds())
        return .custom { host.accepts($0, given: given) }
    }

    private var usesSystemAuthorities: Bool {
        ca == nil && fingerprint == nil && Terminal.environment("CREDENCE_FINGERPRINT") == nil
    }

    private func remote(at address: String, token: String?) throws(CommandFailure) -> Remote {
        Remote(name: address, endpoint: try endpoint(address), token: token, usesSystemAuthorities: usesSystemAuthorities)
    }
}

/// Where a member keeps its data when nobody says.
package enum DataDirectory {
    package static func choose(_ flag: String?) -> String {
        occupied(flag ?? Terminal.environment("CREDENCE_DATA") ?? standard)
    }

    /// The image keeps a member at the top of its volume, and the Helm chart keeps it in the subdirectory `data`. If only the
    /// other place has a member, this returns that place. A second cluster would otherwise be created in the same volume.
    package static func occupied(_ path: String) -> String {
        guard !path.isEmpty, !holdsMember(path) else { return path }
        var trimmed = path[...]
        while trimmed.hasSuffix("/") { trimmed.removeLast() }
        var places = ["\(trimmed)/data"]
        if trimmed.hasSuffix("/data"), trimmed != "/data" { places.append(String(trimmed.dropLast("/data".count))) }
        return places.first(where: holdsMember) ?? path
    }

    package static func holdsMember(_ path: String) -> Bool { PrivateFile.exists(path + "/member.json") }

    /// The XDG base directory specification names `~/.local/state` when the variable is not set.
    static var standard: String {
        if Terminal.userID == 0 { return "/var/lib/credence" }
        if let state = Terminal.environment("XDG_STATE_HOME") { return state + "/credence" }
        return (Terminal.environment("HOME") ?? "") + "/.local/state/credence"
    }
}
