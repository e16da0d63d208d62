import Crypto
import HashTreeCollections
import JOSE
import Notation
import Tokens
import TrustStore

/// A random history that issues every kind of stored token, and then blocks, unblocks and ends them in every way.
/// It reverses no revocation or removal.
struct StandingHistory {
    struct Token {
        let id: String
        let text: String
        var boundTo: String?
    }

    static let subjects = ["a/1", "a/2", "a/3"]
    static let roleID = "role-1"
    static let clientID = OAuthClientID.of(random: String(repeating: "ab", count: OAuthClientID.randomByteCount))

    private(set) var tokens: [Token] = []
    private(set) var view: TokenView
    private(set) var log: [String] = []
    private(set) var history: TrustHistory
    let certificate: Certificate
    private let signingKeyID: String
    private var random: SplitMix64

    var now: Int64 { history.now }

    init(seed: UInt64, key: JWSSigningKey, certificate: Certificate) {
        self.certificate = certificate
        signingKeyID = key.keyID
        random = SplitMix64(seed: seed)
        history = TrustHistory(now: World.now, signing: key)
        view = history.view
        apply(PutRole(name: "shop", newID: Self.roleID, limits: Self.limits(scopes: ["s:*"])))
        apply(
            NewCertificate(fingerprint: certificate.fingerprint, certificate: certificate.der, type: .client, name: "c")
        )
        var client = NewOAuthClient(
            id: Self.clientID, name: "app", scopes: ["s:r", "s:w"], secretHash: Array(repeating: 1, count: 32))
        client.audiences = ["x"]
        apply(client)
        apply(ImportKey(id: "node", origin: .cluster, name: nil, sealedSecret: Array(repeating: 7, count: 32)))
    }

    static func limits(scopes: [String]) -> RoleLimits {
        RoleLimits(allow: [.tokens], subjects: ["a/*"], scopes: scopes, audiences: ["x"])
    }

    @discardableResult mutating func apply(_ change: any Change, by actor: Actor? = nil) -> Bool {
        let outcome = history.apply(change, by: actor ?? Actor(id: "admin", method: "unix", address: nil))
        guard case .done = outcome else { return false }
        log.append("\(now - World.now): \(change.kind.name)")
        let keys = KeyRing.of(
            history.state, unseal: { SecretBytes($0.sealedPrivateKey) },
            unsealImported: { SecretBytes($0.sealedSecret) })
        view = TokenView(state: history.state, keys: keys)
        return true
    }

    func verify(_ token: Token) -> Verdict {
        verdict(Array(token.text.utf8), view, now: now, Expectation(clientCertificateThumbprint: token.boundTo))
    }

    mutating func step() throws {
        history.now += pick([1, 1, 1, 40])
        switch pick([0, 0, 0, 1, 1, 1, 1, 1, 2]) {
        case 0: try issue()
        case 1: blockOrUnblock()
        default: end()
        }
    }

    private mutating func pick<Value>(_ values: [Value]) -> Value {
        values[Int.random(in: values.indices, using: &random)]
    }

    // MARK: Issuing

    mutating func issue() throws {
        var request = MintRequest(subject: pick(Self.subjects), scopes: pick([["s:r"], ["s:w"]]))
        request.name = "t\(tokens.count)"
        request.audiences = ["x"]
        request.lifetimeSeconds = pick([100, 5_000])
        var actor = Actor(id: "backend", method: "token", address: nil)
        actor.trace = view.trace(ofCaller: "backend", at: now)
        request.trace = actor.trace
        let kind = pick(["key", "key", "token", "bound", "client", "exchanged", "node"])
        if ["key", "token"].contains(kind), pick([true, false]), let role = view.state.roles[Self.roleID] {
            actor.role = ActingRole(role)
            request.roleID = role.id
        }
        switch kind {
        case "key": return try issueKey(request, by: actor)
        case "node": return issueNodeToken(by: actor)
        case "bound": request.certificateFingerprint = certificate.fingerprint
        case "client": request.client = MintRequest.Client(id: pick([Self.clientID, certificate.fingerprint]))
        case "exchanged":
            guard !tokens.isEmpty, let parent = verify(pick(tokens)).accepted, !parent.isAPIKey else { return }
            request.client = MintRequest.Client(id: Self.clientID, narrowing: parent, at: now)
        default: break
        }
        guard let draft = try? TokenMinter.draft(request, in: view, now: now),
            apply(draft.record(named: "t\(tokens.count)"), by: actor)
        else { return }
        let minted = try TokenMinter.sign(draft, statusIndex: nil, in: view)
        tokens.append(Token(id: minted.id, text: minted.token, boundTo: request.certificateFingerprint))
    }

    private mutating func issueKey(_ request: MintRequest, by actor: Actor) throws {
        let secret = try APIKeySecret(prefix: nil)
        guard let record = try? APIKeyMinter.record(request, secret: secret, metadata: nil, in: view, now: now),
            apply(record, by: actor)
        else { return }
        tokens.append(Token(id: record.id, text: secret.text))
    }

    private mutating func issueNodeToken(by actor: Actor) {
        let request = NodeTokenRequest(permissions: NodeTokenRequest.permissions, lifetimeSeconds: pick([100, 5_000]))
        guard let minted = try? TokenMinter.mint(request, trace: actor.trace, in: view, now: now),
            let record = minted.nodeTokenRecord(), apply(record, by: actor)
        else { return }
        tokens.append(Token(id: minted.id, text: minted.token))
    }

    // MARK: Changing

    private mutating func blockOrUnblock() {
        switch Int.random(in: 0..<8, using: &random) {
        case 0: apply(SuspendSubject(pick(Self.subjects), reason: nil))
        case 1: apply(ResumeSubject(pick(Self.subjects), reason: nil))
        case 2, 3: apply(PutRole(name: "shop", newID: nil, limits: Self.limits(scopes: pick([["s:r"], ["s:*"]]))))
        case 4: apply(ChangeOAuthClient(id: Self.clientID, scopes: pick([["s:r"], ["s:r", "s:w"]])))
        default:
            guard !tokens.isEmpty, let record = view.state.namedTokens[pick(tokens).id] else { return }
            var edit = APIKeyEdit(of: record)
            edit.isDisabled = pick([true, false, nil])
            if edit.isDisabled == nil { edit.expiresAt = now + pick([20, 5_000]) }
            apply(EditAPIKeys([edit]))
        }
    }

    private mutating func end() {
        guard !tokens.isEmpty else { return }
        let backend = Match.holder("backend")
        switch Int.random(in: 0..<12, using: &random) {
        case 0: apply(RemoveRole(name: "shop"))
        case 1: apply(RemoveOAuthClient(id: Self.clientID))
        case 2: apply(Revoke(.certificate(fingerprint: certificate.fingerprint), reason: nil))
        case 3: apply(RemoveCertificate(fingerprint: certificate.fingerprint, expectedVersion: nil))
        case 4: apply(Revoke(.key(kid: signingKeyID), reason: nil))
        case 5: apply(RemoveImportedKey(id: "node"))
        case 6: apply(Revoke(.everything(before: nil), reason: nil, keepsAPIKeys: pick([true, false])))
        case 7: revoke(AccessRevocation(of: backend, extent: .descendants))
        case 8, 9: apply(Revoke(.subject(pick(Self.subjects), before: nil), reason: nil))
        default: apply(RevokeToken(tokenID: pick(tokens).id, expiresAt: nil, reason: nil))
        }
    }

    /// Applies the rounds of a revocation, as the route does.
    mutating func revoke(_ planned: AccessRevocation) {
        var revocation = planned
        for _ in 0..<3 {
            for action in revocation.nextRound(in: view, at: now) { apply(action.change) }
        }
    }

    /// Lifts everything that can block a token, and reverses nothing else.
    mutating func unblockAll() {
        for subject in Self.subjects { apply(ResumeSubject(subject, reason: nil)) }
        apply(PutRole(name: "shop", newID: nil, limits: Self.limits(scopes: ["s:*"])))
        apply(ChangeOAuthClient(id: Self.clientID, scopes: ["s:r", "s:w"]))
        for record in view.state.namedTokens.values where record.apiKey != nil {
            var edit = APIKeyEdit(of: record)
            edit.isDisabled = false
            edit.expiresAt = now + 5_000
            apply(EditAPIKeys([edit]))
        }
    }
}
