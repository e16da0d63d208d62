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
            "Member to connect to: https://HOST:PORT, HOST:PORT or unix:PATH. Without --address, --remote or --data, the first of these applies: $CREDENCE_ADDRESS, $CREDENCE_REMOTE, $CREDENCE_API_INFO, $CREDENCE_DATA, a member in the default data directory, $FULLNODE_API_INFO, the default remote.")
    package var address: String?

    @Option(help: "Bearer token, or - to read it from standard input. Default: the credential of a remote. Without a remote: $CREDENCE_TOKEN, then the token in $CREDENCE_API_INFO or $FULLNODE_API_INFO if its address is used.")
    package var token: String?

    @Option(help: "SHA-256 fingerprint of the cluster's server certificate, as shown by Credence, openssl or a browser. Default: $CREDENCE_FINGERPRINT.")
    package var fingerprint: String?

    @Option(help: "File with one or more CA certificates for verifying the server certificate, instead of --fingerprint. `credence remote add` saves them for later commands. Default: the system's CAs, or the file in $SSL_CERT_FILE.", completion: .file())
    var ca: String?

    @Option(name: .customLong("remote"), help: "Name of a saved cluster from `credence remote list`. Default: $CREDENCE_REMOTE, then the remote from `credence remote switch`.")
    var remoteName: String?

    @Option(name: .customLong("cert"), help: "Client certificate file for mTLS. Also pass --key, unless the file contains the private key.", completion: .file())
    var clientCertificate: String?

    @Option(name: .customLong("key"), help: "Private key file for --cert.", completion: .file())
    var clientKey: String?

    @Option(help: "Connect through the Unix socket in this data directory. Default: $CREDENCE_DATA, then /var/lib/credence for root.")
    package var data: String?

    @Option(name: OutputFormat.optionNames, help: "Output format: table, json, yaml or csv.")
    package var format: OutputFormat = .table

    package init() {}
}

extension ConnectionOptions {
    package func remote() throws(CommandFailure) -> Remote { try remote(provesCertificate: false) }

    /// - Parameter provesCertificate: True if the request uses `--cert` even if it also has a token.
    func remote(provesCertificate: Bool) throws(CommandFailure) -> Remote {
        let choice = try choice(usesToken: true)
        let credential = try CredentialChoice(for: choice, files)
        Self.report(credential.ignored.filter { !provesCertificate || $0.setting != .certificateFlag }, of: choice)
        let token = credential.source == .savedToken ? credential.token : try Self.bearer(credential.token)
        var remote: Remote
        if let entry = choice.destination.entry {
            let identity = credential.source == .savedCertificate ? try RemoteStore().identity(for: entry.name) : try identity()
            remote = try Remote(following: entry, as: identity, token: token)
        } else {
            remote = try self.remote(at: choice.destination.name, token: token)
        }
        if case .apiInfo(_, let others) = choice.destination {
            let isSameForAll = credential.source == .tokenFlag || credential.source == .tokenVariable
            remote.members += try others.map { (info) throws(CommandFailure) in
                MemberEndpoint(
                    address: info.address.authority, preferred: try endpoint(info.address.authority),
                    credential: isSameForAll ? .ofRemote : .own(token: try Self.bearer(info.token)))
            }
        }
        remote.login = credential.signIn
        remote.origin = Remote.Origin(entry: choice.destination.entry, destination: choice.source, credential: credential.source)
        return remote
    }

    /// For signing in and out: the member without any credential, and by what its cluster is recognised.
    func anonymous(presentingCertificate: Bool = false) throws(CommandFailure) -> (remote: Remote, place: ClusterPlace) {
        let choice = try choice(usesToken: false)
        var remote: Remote
        if let entry = choice.destination.entry {
            remote = try Remote(following: entry, as: presentingCertificate ? identity() : nil, token: nil)
        } else {
            remote = try self.remote(at: choice.destination.name, token: nil)
        }
        remote.origin = Remote.Origin(entry: choice.destination.entry, destination: choice.source, credential: nil)
        return (remote, try place(of: choice.destination))
    }

    /// As it goes behind `Bearer`, which may have come along with it.
    private static func bearer(_ text: String?) throws(CommandFailure) -> String? {
        guard let text else { return nil }
        do throws(PastedToken.Flaw) { return try PastedToken.jws(in: text) } catch { throw .usage("--token: \(error)") }
    }

    private func identity() throws(CommandFailure) -> TLSIdentity? {
        guard let clientCertificate else { return nil }
        return try asUsage { () throws(CommandFailure) in try ClientIdentity.read(certificate: clientCertificate, key: clientKey ?? clientCertificate) }
    }

    /// An option that does not do is usage, whatever is wrong with its file.
    private func asUsage<Value>(_ read: () throws(CommandFailure) -> Value) throws(CommandFailure) -> Value {
        do throws(CommandFailure) { return try read() } catch { throw .usage(error.message) }
    }

    private func endpoint(_ text: String) throws(CommandFailure) -> HTTPEndpoint {
        if let path = Destination.socketPath(text) { return .unix(path: path) }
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

    func certificates(inAuthorityFile path: String) throws(CommandFailure) -> [Certificate] {
        try asUsage { () throws(CommandFailure) in try FileArgument.trustedCertificates(path) }
    }

    private func authority(_ path: String, _ address: String) throws(CommandFailure) -> PeerVerification {
        let given = try certificates(inAuthorityFile: path)
        let host = HostVerification(address: address, at: WallClock.nowSeconds())
        return .custom { host.accepts($0, given: given) }
    }

    var usesSystemAuthorities: Bool {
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
