import ArgumentParser
import Crypto
import EventLoop
import JOSE
import Notation
import TLS
import TrustStore

/// `credence token sign`. It contacts no member.
struct TokenSignCommand: Verb {
    static let configuration = CommandConfiguration(
        commandName: "sign", abstract: "Sign a JWT with the key of a client certificate.",
        discussion: """
            The command needs no member. Members accept the JWT if the certificate has its own entry in the trust \
            store. Only the token is printed to standard output.

            With a remote, the default audience is the issuer URL of its cluster, so that other clusters reject \
            the token. To issue a token for another subject, use `credence token create`.

            Example:
              credence token sign --cert laptop.crt --key laptop.key --audience api.example
            """)

    @Option(
        help: "Client certificate file. Also pass --key, unless the file contains the private key.", completion: .file()
    )
    var cert: String?
    @Option(help: "Private key file for --cert.", completion: .file()) var key: String?
    @Option(
        help:
            "Use the certificate of this saved cluster instead of --cert. Default: $CREDENCE_REMOTE, then the default remote."
    )
    var remote: String?
    @Option(
        help:
            "Audience (aud) of the token: the service that should accept it. Can be repeated. Required with --cert; for Credence's own API, pass its issuer URL."
    )
    var audience: [String] = []
    @Option(help: "Token lifetime, in seconds or with a unit (30s, 10m, 1h).") var expiresIn: String = "5m"

    private static let idBytesCount: Int = 16

    func perform() async throws(CommandFailure) {
        let lifetime: Int64 = try Lifetime.seconds(expiresIn, option: "--expires-in")
        let now: Int64 = WallClock.nowSeconds()
        guard (1...RFC3339.secondsMax - now).contains(lifetime) else {
            throw .usage("--expires-in must be at least one second, and end before the year 10000")
        }
        guard !audience.contains("") else { throw .usage("--audience must not be empty") }
        let (identity, binding) = try signer()
        guard binding != nil || !(audience.isEmpty || audience.contains(Audiences.cluster)) else {
            throw .usage(
                "--cert needs an --audience: the service that should accept the token, or the URL from `credence config get issuer`"
            )
        }
        let certificate: Certificate = identity.chain[0]
        guard now <= certificate.notAfterAt else {
            throw .refused(
                "the certificate expired at \(RFC3339.text(certificate.notAfterAt)), so no member would accept its tokens"
            )
        }
        var claims: JSONObject = [
            "sub": .string(certificate.fingerprint), "iat": .integer(now), "exp": .integer(now + lifetime),
            // A token is revoked by the hash of its claims, so two tokens of the same second must differ.
            "jti": .string(Base64URL.encode(SecureRandom.bytes(Self.idBytesCount))),
        ]
        let audiences: [String] = binding?.audiences ?? audience
        claims["aud"] = audiences.count == 1 ? .string(audiences[0]) : .strings(audiences)
        let token: String = try Self.token(with: claims, signedBy: identity.key)
        if let warning: String = binding?.warning { Terminal.error(warning) }
        if token.utf8.count > JWSCompact.bytesMax {
            Terminal.error(
                "WARNING: members reject this token, because it exceeds \(JWSCompact.bytesMax) bytes; pass fewer or shorter audiences"
            )
        }
        Terminal.out(token)
    }

    private static func token(with claims: JSONObject, signedBy key: PrivateKey) throws(CommandFailure) -> String {
        // Only an RSA key leaves a choice.
        let algorithm: JWSAlgorithm = .only(for: key.type) ?? .rs256
        do {
            let signingKey = try JWSSigningKey(importing: key, algorithm: algorithm, keyID: nil)
            let header: JSON = ["alg": .string(algorithm.rawValue), "typ": "JWT"]
            let token = try JWSCompact.sign(header: header, payload: JSON.object(claims).encoded(), with: signingKey)
            return String(decoding: token, as: UTF8.self)
        } catch {
            throw .refused("cannot sign a JWT with this key: \(error)")
        }
    }

    private func signer() throws(CommandFailure) -> (TLSIdentity, TokenBinding?) {
        if let cert {
            guard remote == nil else { throw .usage("pass either --cert or --remote") }
            return (try ClientIdentity.read(certificate: cert, key: key ?? cert), nil)
        }
        guard key == nil else { throw .usage("--key requires --cert") }
        let entry: RemoteStore.Entry = try chosenRemote()
        let store = RemoteStore()
        guard entry.token == nil, let identity: TLSIdentity = try store.identity(for: entry.name) else {
            throw .refused("the remote \(Table.printable(entry.name)) has no client certificate; pass --cert and --key")
        }
        let own = TokenBinding.Peer(name: entry.name, known: store.knownCluster(of: entry))
        var others: [TokenBinding.Peer] = []
        for other in try store.entries() where other.token == nil && other.name != entry.name {
            let known: KnownCluster? = store.knownCluster(of: other)
            let isCopyOfOwn: Bool = known != nil && own.known != nil && known?.isTestCopy != own.known?.isTestCopy
            guard !other.isSameCluster(as: entry) || isCopyOfOwn,
                (try? store.identity(for: other.name))?.chain == identity.chain
            else { continue }
            others.append(TokenBinding.Peer(name: other.name, known: known))
        }
        return (identity, try TokenBinding(requested: audience, for: own, others: others))
    }

    /// The command contacts no member, so a named remote outranks the settings that select an address.
    private func chosenRemote() throws(CommandFailure) -> RemoteStore.Entry {
        var settings: [ConnectionSetting: String] = ConnectionChoice.variables
        settings[.remoteFlag] = remote
        let isNamed: Bool = settings[.remoteFlag] != nil || settings[.remoteVariable] != nil
        if isNamed { settings = settings.filter { [.remoteFlag, .remoteVariable].contains($0.key) } }
        let choice = try ConnectionChoice(settings, .ofUser)
        ConnectionOptions.report(choice.ignored, of: choice)
        guard let entry: RemoteStore.Entry = choice.destination.entry else {
            throw .usage("pass --cert and --key, or the name of a saved cluster in --remote")
        }
        return entry
    }
}
