import Crypto
import HashTreeCollections
import JOSE
import Notation
import Tokens
import TrustStore

/// A random history in which credentials issue each other. It keeps its own record of who issued what, independently
/// of the traces, and lets callers act on a member that has not applied the latest changes.
struct IssuanceHistory {
    /// Parts of the mechanism that a test leaves out, to show that the search notices.
    enum Fault: CaseIterable, Sendable {
        case tokensWithoutTrace, traceOfLastIssuerOnly, recordsWithoutTrace, indexOfNewestState
    }

    enum Credential {
        case token([UInt8])
        case certificate(Certificate)
        case client(String)
    }

    struct Node {
        let credential: Credential
        /// The subject, or the name of the certificate or client. No two nodes share one.
        let name: String
        /// Each node above this one, and when it issued the next node on the way here.
        let ancestors: [Int: Int64]
    }

    var history: TrustHistory
    var random: SplitMix64
    private(set) var nodes: [Node] = []
    private(set) var log: [String] = []
    private var certificates: [Certificate]
    private let fault: Fault?

    init(seed: UInt64, key: JWSSigningKey, certificates: [Certificate], fault: Fault?) {
        let start = certificates.map(\.notBeforeAt).max() ?? 0
        history = TrustHistory(now: start, signing: key)
        random = SplitMix64(seed: seed)
        self.certificates = certificates
        self.fault = fault
    }

    func works(_ node: Node, in view: TokenView) -> Bool {
        switch node.credential {
        case .token(let bytes): view.power(of: bytes, boundTo: nil, at: history.now).rank > 0
        case .certificate(let certificate): view.power(of: certificate, sent: [], at: history.now).rank > 0
        case .client(let id): view.state.oauthClients[id] != nil
        }
    }

    mutating func step() throws {
        history.now += Int64.random(in: 1...40, using: &random)
        // Recent nodes issue more often, which makes long chains.
        let issuer = nodes.indices.suffix(Bool.random(using: &random) ? 2 : nodes.count).randomElement(using: &random)
        switch Int.random(in: 0..<12, using: &random) {
        case 0: issue(by: nil, in: history.view)
        case 1: deleteRecord()
        case 2: try history.restart()
        default: issue(by: issuer, in: history.view)
        }
    }

    /// - Parameter issuer: nil for the Unix socket.
    /// - Parameter view: the state of the member that authenticates the issuer.
    mutating func issue(by issuer: Int?, in view: TokenView) {
        guard let actor = actor(issuer, in: view) else { return }
        let name = "n\(nodes.count)"
        let credential: Credential? =
            switch Int.random(in: 0..<6, using: &random) {
            case 0: addCertificate(name, by: actor)
            case 1: addClient(name, by: actor)
            default: mint(name, by: actor, in: view)
            }
        guard let credential else { return }
        var ancestors = issuer.map { nodes[$0].ancestors } ?? [:]
        if let issuer { ancestors[issuer] = history.now }
        nodes.append(Node(credential: credential, name: name, ancestors: ancestors))
        log.append("\(history.now): \(issuer.map { nodes[$0].name } ?? "root") issues \(name)")
    }

    private func actor(_ issuer: Int?, in view: TokenView) -> TrustStore.Actor? {
        let now = history.now
        let traced = fault == .indexOfNewestState ? history.view : view
        var actor = TrustStore.Actor(id: "uid:0", method: "test", address: nil)
        guard let issuer else { return actor }
        guard works(nodes[issuer], in: view) else { return nil }
        switch nodes[issuer].credential {
        case .token(let bytes):
            guard case .accepted(let token) = verdict(bytes, view, now: now), token.scopes.permits("admin") else {
                return nil
            }
            actor.id = token.subject
            actor.trace = traced.trace(ofCaller: token, at: now)
            if fault == .traceOfLastIssuerOnly { actor.trace = traced.trace(ofCaller: token.subject, at: now) }
        case .certificate(let certificate):
            actor.id = certificate.fingerprint
            actor.trace = traced.trace(ofCaller: certificate.fingerprint, at: now)
        case .client(let id):
            actor.id = id
            actor.trace = traced.trace(ofCaller: id, at: now)
        }
        return actor
    }

    private mutating func store(_ change: any Change, by actor: TrustStore.Actor) -> Bool {
        var actor = actor
        if fault == .recordsWithoutTrace { actor.trace = IssuanceTrace() }
        if case .done = history.apply(change, by: actor) { return true } else { return false }
    }

    private mutating func addCertificate(_ name: String, by actor: TrustStore.Actor) -> Credential? {
        guard let certificate = certificates.popLast() else { return nil }
        let change = NewCertificate(
            fingerprint: certificate.fingerprint, certificate: certificate.der, type: .client, name: name)
        return store(change, by: actor) ? .certificate(certificate) : nil
    }

    private mutating func addClient(_ name: String, by actor: TrustStore.Actor) -> Credential? {
        let bytes = (0..<OAuthClientID.randomByteCount).map { _ in UInt8.random(in: 0...255, using: &random) }
        let id = OAuthClientID.of(random: Hex.encode(bytes))
        let change = NewOAuthClient(id: id, name: name, scopes: ["admin"], secretHash: Array(repeating: 1, count: 32))
        return store(change, by: actor) ? .client(id) : nil
    }

    private mutating func mint(_ name: String, by actor: TrustStore.Actor, in view: TokenView) -> Credential? {
        var request = MintRequest(subject: name, scopes: [Int.random(in: 0..<3, using: &random) == 0 ? "app" : "admin"])
        request.lifetimeSeconds = Int.random(in: 0..<4, using: &random) == 0 ? 100 : 86_400
        if fault != .tokensWithoutTrace { request.trace = actor.trace }
        guard let draft = try? TokenMinter.draft(request, in: view, now: history.now) else { return nil }
        if let name = request.recordName, !store(draft.record(named: name), by: actor) { return nil }
        return (try? TokenMinter.sign(draft, statusIndex: nil, in: view)).map { .token(Array($0.token.utf8)) }
    }

    /// A thief can delete the credentials in the middle of a chain.
    private mutating func deleteRecord() {
        guard let node = nodes.randomElement(using: &random) else { return }
        log.append("delete \(node.name)")
        switch node.credential {
        case .certificate(let certificate):
            history.apply(RemoveCertificate(fingerprint: certificate.fingerprint, expectedVersion: nil))
        case .client(let id): history.apply(RemoveOAuthClient(id: id))
        case .token:
            guard let record = history.state.namedTokens.values.first(where: { $0.subject == node.name }) else {
                return
            }
            history.apply(RemoveNamedToken(id: record.id, reason: nil))
        }
    }

    /// Revokes a node with its descendants. Between and after the changes, the nodes in `thieves` keep issuing, partly
    /// on a member that has applied none of them.
    mutating func revoke(_ root: Int, since: Int64, thieves: [Int]) {
        log.append("\(history.now): revoke \(nodes[root].name) since \(since)")
        let lagging = history.view
        var plan = AccessRevocation(of: .holder(nodes[root].name), extent: .ownAndDescendants, since: since)
        while case let actions = plan.nextRound(in: history.view, at: history.now), !actions.isEmpty {
            for action in actions {
                history.apply(action.change)
                guard let thief = thieves.randomElement(using: &random) else { continue }
                issue(by: thief, in: Bool.random(using: &random) ? lagging : history.view)
            }
        }
        history.now += 3
        for thief in thieves { issue(by: thief, in: lagging) }
    }
}
