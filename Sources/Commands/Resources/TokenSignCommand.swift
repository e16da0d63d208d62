import ArgumentParser
import Crypto
import EventLoop
import JOSE
import Notation
import TLS

/// `credence token sign`. It contacts no member.
struct TokenSignCommand: Verb {
    static let configuration = CommandConfiguration(
        commandName: "sign", abstract: "Sign a JWT with the key of a client certificate.",
        discussion: """
            The command needs no member. Members accept the JWT if the certificate has its own entry in the trust \
            store. Only the token is printed to standard output.

            Example:
              credence token sign --cert laptop.crt --key laptop.key --audience api.example
            """)

    @Option(
        help: "Client certificate file. Also pass --key, unless the file contains the private key.", completion: .file()
    )
    var cert: String?
    @Option(help: "Private key file for --cert.", completion: .file()) var key: String?
    @Option(help: "Use the certificate of this saved cluster instead of --cert. Default: $CREDENCE_REMOTE.")
    var remote: String?
    @Option(
        help:
            "Audience (aud) of the token: the service that should accept it. Can be repeated. Without an audience, the token is valid for Credence's own API."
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
        let identity: TLSIdentity = try identity()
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
        if !audience.isEmpty { claims["aud"] = audience.count == 1 ? .string(audience[0]) : .strings(audience) }
        Terminal.out(try Self.token(with: claims, signedBy: identity.key))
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

    private func identity() throws(CommandFailure) -> TLSIdentity {
        if let cert {
            guard remote == nil else { throw .usage("pass either --cert or --remote") }
            return try ClientIdentity.read(certificate: cert, key: key ?? cert)
        }
        guard key == nil else { throw .usage("--key requires --cert") }
        guard let name: String = remote ?? Terminal.environment("CREDENCE_REMOTE") else {
            throw .usage("pass --cert and --key, or the name of a saved cluster in --remote")
        }
        let store = RemoteStore()
        guard try store.entry(named: name).token == nil, let identity: TLSIdentity = try store.identity(for: name) else {
            throw .refused("the remote \(Table.printable(name)) has no client certificate; pass --cert and --key")
        }
        return identity
    }
}
