import ArgumentParser
import Bodies
import Crypto
import EventLoop
import HTTP
import HTTPTypes
import JOSE
import SignIn
import TrustStore

/// `credence login`. It exchanges the provider's ID token for a cluster token, and stores the sign-in.
struct LoginCommand: Verb {
    static let configuration = CommandConfiguration(
        commandName: "login",
        abstract: "Sign in with an identity provider (OIDC) that the cluster trusts.",
        discussion: """
            The command opens a browser. If there is none, it shows a code to enter in a browser on another \
            device. Until you run `credence logout`, commands for this cluster use your sign-in unless you pass \
            other credentials. The sign-in is renewed automatically for as long as the provider allows. It is \
            stored in logins.json, next to the remotes, and is readable only by you.

            Example:
              credence login --remote prod
            """)

    @Argument(help: "Issuer name of the identity provider. Required only if the cluster trusts several.") var name:
        String?
    @Flag(help: "Use the device flow (enter a code on another device) even if a browser is available.") var device =
        false
    @Option(
        help:
            "Port on 127.0.0.1 for the browser redirect, for providers that require a fixed port. Default: any free port."
    ) var port: UInt16 = 0
    @Option(
        help:
            "File with the OAuth client secret, if the provider requires one. Public clients have no secret. Default: $\(ClientSecret.variable).",
        completion: .file())
    var clientSecretFile: String?
    @Flag(help: "Print the requested scopes and the claims of the ID token, to troubleshoot a sign-in or write a rule.")
    var explain = false
    @OptionGroup var connection: ConnectionOptions

    func perform() async throws(CommandFailure) {
        if let name, Redaction.applied(to: name) != name {
            throw .usage(
                "login uses an identity provider, and takes no token; to save a token for a cluster, run "
                    + "`credence remote add NAME ADDRESS --token -`")
        }
        let cluster = try connection.anonymous()
        let remote = cluster.remote
        let provider = try await provider(at: remote)
        let secret = try ClientSecret.find(file: clientSecretFile)
        let tokens = try await tokens(of: provider, secret)
        let idToken = try ProviderSession.convertingErrors(of: provider) { () throws(SignInError) in
            try tokens.requireIDToken()
        }
        if explain {
            SignInExplanation.show(
                SignInExplanation.response(
                    idToken: idToken, hasRefreshToken: tokens.refreshToken != nil, now: WallClock.nowSeconds()))
        }
        let granted = try await remote.exchange(idToken, of: provider)
        let server = try? await remote.speaking(as: granted.token).server()
        let subject = TokenArgument.claims(granted.token)?["sub"]?.stringValue ?? provider.name
        let login = SignedIn(
            provider: provider, secret: secret,
            user: (server?.authEmail ?? IDToken.person(idToken)).map { "\($0) (\(subject))" } ?? subject,
            token: granted.token, endsAt: granted.endsAt, refreshToken: tokens.refreshToken,
            place: cluster.place.addingFingerprints(of: server?.environment))
        let store = LoginStore()
        try await store.locked { () throws(CommandFailure) in try store.put(login) }
        report(login, granted)
        let recordsPeople: Bool = (server?.cluster?.featureLevel ?? 0) >= Feature.people.level
        if recordsPeople, server?.authEmail == nil, IDToken.claims(idToken)?["email"] != nil {
            Terminal.error(
                "The provider has not verified your address, so the cluster knows you only as \(Table.printable(subject))."
            )
        }
    }

    private func provider(at remote: Remote) async throws(CommandFailure) -> SignInProvider {
        let response = try await remote.send(
            ClientRequest(method: .get, target: "/1.0/providers"))
        let list = try remote.metadata(of: response).arrayValue ?? []
        let providers = list.compactMap { try? SignInProvider(json: $0) }
        let names = Table.printable(providers.map(\.name).joined(separator: ", "))
        guard !providers.isEmpty else {
            throw .refused(
                "the cluster has no identity provider for signing in; an administrator can add one: `credence issuer add NAME --issuer URL --audience ID --client-id ID`"
            )
        }
        guard let name else {
            guard providers.count == 1 else {
                throw .usage("the cluster trusts several identity providers; pass one of these names: \(names)")
            }
            return providers[0]
        }
        guard let provider = providers.first(where: { $0.name == name }) else {
            throw .usage(
                "the cluster has no identity provider named \(Table.printable(name)); available providers: \(names)")
        }
        return provider
    }

    private func tokens(of provider: SignInProvider, _ secret: String?) async throws(CommandFailure) -> ProviderTokens {
        let loop = try Remote.makeLoop()
        defer { loop.shutdown() }
        let client: ProviderClient
        let document: ProviderDocument
        do throws(SignInError) {
            client = try ProviderClient(provider, secret: secret, on: loop, now: WallClock.nowSeconds)
            document = try await client.document()
        } catch {
            throw ProviderSession.failure(error, at: provider)
        }
        let isByDevice = usesDeviceFlow(document)
        if explain { SignInExplanation.show(SignInExplanation.request(to: provider, document, isByDevice: isByDevice)) }
        if isByDevice {
            let signIn = DeviceSignIn(provider: provider)
            if let tokens = try await signIn.tokens(by: client, at: document, isRequired: device) { return tokens }
            Terminal.error(
                "The device flow is off for this client, so use a browser. For one on another machine, pass --port, and forward that port."
            )
        }
        return try await BrowserSignIn(provider: provider, port: port).tokens(by: client, at: document, on: loop)
    }

    /// Without --device or --port, the device flow is used if there is no browser and the provider supports it.
    private func usesDeviceFlow(_ document: ProviderDocument) -> Bool {
        if device { return true }
        guard port == 0, !Terminal.hasBrowser else { return false }
        return (try? document.url(of: .deviceAuthorization)) != nil
    }

    private func report(_ login: SignedIn, _ granted: Remote.Granted) {
        let scopes = granted.scopes.isEmpty ? "none" : Table.printable(granted.scopes.joined(separator: " "))
        let end =
            login.refreshToken == nil
            ? ". The sign-in expires in \((login.endsAt - WallClock.nowSeconds()) / 60) minutes"
            : ". The sign-in is renewed automatically for as long as \(Table.printable(login.provider.name)) allows"
        Terminal.error("you are signed in as \(Table.printable(login.user)) (scopes: \(scopes))\(end)")
    }
}

extension ClusterPlace {
    /// Adds the certificate fingerprints that the cluster reports to a trusted caller.
    fileprivate func addingFingerprints(of environment: Body<ServerEnvironmentFields>?) -> ClusterPlace {
        var place = self
        if let fingerprint = environment?.certificateFingerprint, !fingerprint.isEmpty {
            place.ownFingerprints.append(fingerprint)
        }
        if let pem = environment?.certificateAuthority, let authority = try? Certificate(pem: pem) {
            place.ownFingerprints.append(authority.fingerprint)
        }
        place.fingerprints = Set(place.fingerprints + place.ownFingerprints).sorted()
        return place
    }
}
