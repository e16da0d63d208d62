import ArgumentParser
import Bodies
import Crypto
import Intake
import JOSE

/// The options shared by `issuer add` and `issuer edit`.
struct IssuerSettings: ParsableArguments {
    @Option(
        name: [.customLong("audience"), .customLong("audiences")],
        help: "Audience (aud) that the issuer's tokens must have. Repeat the option to accept any of several audiences."
    )
    var audiences: [String] = []
    @Option(
        help:
            "OAuth client ID that `credence login` uses at this issuer. Tokens with this ID as their audience are accepted."
    )
    var clientID: String?
    @Option(
        name: [.customLong("login-scope"), .customLong("login-scopes")],
        help:
            "Scopes that a sign-in requests from the issuer, in addition to openid. Separate with commas or repeat the option. Default: profile, email and offline_access, if the issuer supports them."
    )
    var loginScopes: [String] = []
    @Option(help: "URL of the OIDC discovery document. Default: ISSUER/.well-known/openid-configuration.")
    var discoveryURL: String?
    @Option(
        help: "CA certificate file for the issuer's HTTPS server, if the system CAs do not trust it.",
        completion: .file())
    var issuerCA: String?
    @Option(help: "Claim to check against --audience if a token has no aud, such as client_id.")
    var audienceClaim: String?
    @Option(help: "Claim to use as the subject if a token has no sub.") var subjectClaim: String?
    @Option(help: "URL of the issuer's JWKS, if it has no OIDC discovery document.") var keysURL: String?
    @Option(
        help: "File with the issuer's public keys (JWKS or PEM), for an issuer that members cannot reach.",
        completion: .file()) var keys: String?
    @Option(help: "Interval between fetches of the issuer's keys, in seconds or with a unit (10s to 7d). Default: 5m.")
    var refresh: String?

    func body() throws(CommandFailure) -> Body<IssuerSettingsFields> {
        var body = Body<IssuerSettingsFields>()
        body.clientID = clientID
        if !loginScopes.isEmpty { body.loginScopes = ClientCommand.names(loginScopes) }
        body.discoveryURL = discoveryURL
        body.audienceClaim = audienceClaim
        body.subjectClaim = subjectClaim
        body.keysURL = keysURL
        if let issuerCA {
            body.ca = try FileArgument.certificateBundle(issuerCA)
        }
        if let keys { body.keys = try Self.publicKeys(keys) }
        if let refresh { body.refreshSeconds = try Lifetime.seconds(refresh, option: "--refresh") }
        return body
    }

    /// The file is parsed locally so that only public keys leave this machine.
    private static func publicKeys(_ path: String) throws(CommandFailure) -> JSON {
        let bytes = try FileArgument.read(path)
        do throws(PublicKeyFile.Flaw) {
            let file = try PublicKeyFile(bytes)
            for reason in file.leftOut { Terminal.error("skipped \(Table.printable(reason))") }
            let skipped: [JSON] = (file.leftOut + file.forOtherUses).map {
                ["reason": .string($0), "other_use": .bool(file.forOtherUses.contains($0))]
            }
            guard !skipped.isEmpty else { return file.json }
            return ["keys": file.json["keys"] ?? .null, "skipped_keys": .array(skipped)]
        } catch {
            throw .refused("\(path): \(Table.printable("\(error)"))")
        }
    }
}
