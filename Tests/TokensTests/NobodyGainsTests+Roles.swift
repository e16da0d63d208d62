import HashTreeCollections
import JOSE
import Notation
import Testing
import Tokens
import TrustStore

/// Random histories of roles that are created, changed, removed and used, on one member that is current and one that lags.
/// A model that shares no code with the roles says what each token may have.
extension NobodyGainsTests {
    /// Rules left out, so that the search has something to find.
    enum RoleFault: CaseIterable, Sendable {
        /// A token does not say through which role it was issued.
        case tokenWithoutRole
        /// An exchanged token is issued as if it had no parent.
        case exchangeForgetsParent
        /// A new role gets the ID of an earlier one with the same name.
        case idReused
        /// The log is not told through which role a change is made.
        case changeWithoutRole
    }

    @Test("no token has more than a present role gives, and no token holds a role that is newer than it")
    func roles() throws {
        let key: JWSSigningKey = try TestKeys.make(.es256)
        var accepted: Int = 0
        var rejected: Int = 0
        var held: Int = 0
        for seed in UInt64(0)..<40 {
            var search = RoleSearch(seed: seed, key: key, fault: nil)
            let violation: String? = try search.run()
            #expect(violation == nil, "seed \(seed): \(violation ?? "")")
            accepted += search.acceptedCount
            rejected += search.rejectedCount
            held += search.heldCount
        }
        #expect(min(accepted, rejected, held) > 200, "\(accepted) \(rejected) \(held)")
    }

    @Test("the search finds each rule of roles that is left out", arguments: RoleFault.allCases)
    func roleFaults(fault: RoleFault) throws {
        let key: JWSSigningKey = try TestKeys.make(.es256)
        #expect(
            try (UInt64(0)..<200).contains { seed in
                var search = RoleSearch(seed: seed, key: key, fault: fault)
                return try search.run() != nil
            })
    }
}

private struct RoleSearch {
    /// One life of a role, from its creation to its removal.
    struct Role {
        let life: Int
        var limits: RoleLimits
    }

    struct Token {
        let bytes: [UInt8]
        let request: MintRequest
        /// From the first token of its line to its own expiry.
        let issuedAt: Int64
        let expiresAt: Int64
        /// The life of the role through which it was issued.
        let issuedThrough: Int?
        /// The lives of the roles that existed when the first token of its line was issued.
        let mayHold: Set<Int>
    }

    /// What each pattern matches among the values of this search.
    static let meanings: [String: Set<String>] = [
        "a/*": ["a/1", "a/2"], "a/1": ["a/1"], "**": ["a/1", "a/2", "a/1/x", "b", "x", "y"],
        "s:*": ["s:r", "s:w"], "s:r": ["s:r"], "read": ["read"], "x": ["x"], "y": ["y"],
    ]

    let fault: NobodyGainsTests.RoleFault?
    var random: SplitMix64
    var history: TrustHistory
    var roles: [String: Role] = [:]
    /// What the second member knows.
    var lagging: (view: TokenView, roles: [String: Role])
    var view: TokenView
    var tokens: [Token] = []
    var livesCount: Int = 0
    let cache = SignatureCache()
    var acceptedCount: Int = 0
    var rejectedCount: Int = 0
    var heldCount: Int = 0

    init(seed: UInt64, key: JWSSigningKey, fault: NobodyGainsTests.RoleFault?) {
        self.fault = fault
        random = SplitMix64(seed: seed)
        history = TrustHistory(now: World.now, signing: key)
        view = history.view
        lagging = (view, [:])
    }

    /// - Returns: the first violation.
    mutating func run() throws -> String? {
        for step in 0..<60 {
            var violation: String?
            switch Int.random(in: 0..<12, using: &random) {
            case 0, 1: putRole()
            case 2: removeRole()
            case 3: lagging = (view, roles)
            case 4: issueHolderToken()
            case 5, 6: exchange()
            case 7: violation = revoke()
            case 8:
                history.now += 20
                try history.restart()
            default: issueThroughRole()
            }
            view = TokenView(state: history.state, keys: view.keys)
            if let found: String = violation ?? firstViolation() { return "step \(step): \(found)" }
        }
        return nil
    }

    private mutating func pick<Value>(_ values: [Value]) -> Value {
        values[Int.random(in: values.indices, using: &random)]
    }

    private mutating func putRole() {
        let name: String = pick(["p", "q"])
        let limits = RoleLimits(
            allow: pick([[.tokens], [.tokens, .revoke], [.tokens, .revoke], [.revoke]]),
            subjects: pick([["a/*"], ["a/1"], ["**"]]), scopes: pick([["s:*"], ["s:r"], ["s:*", "read"]]),
            audiences: pick([["x"], ["x", "y"], ["**"]]), secondsMax: pick([0, 100, 1_000]))
        livesCount += 1
        let id: String = fault == .idReused ? name : "id\(livesCount)"
        history.apply(PutRole(name: name, newID: roles[name] == nil ? id : nil, limits: limits))
        roles[name] = Role(life: roles[name]?.life ?? livesCount, limits: limits)
    }

    private mutating func removeRole() {
        let name: String = pick(["p", "q"])
        history.apply(RemoveRole(name: name))
        roles[name] = nil
    }

    private mutating func member() -> (view: TokenView, roles: [String: Role]) { pick([(view, roles), lagging]) }

    private mutating func issueHolderToken() {
        let (view, known) = member()
        mint(
            MintRequest(subject: "holder", scopes: ["role:p", "role:q"]), in: view, through: nil,
            mayHold: Set(known.values.map(\.life)))
    }

    private mutating func issueThroughRole() {
        let (view, known) = member()
        let name = pick(["p", "q"])
        guard let role: Role = known[name] else { return }
        var request = MintRequest(
            subject: pick(["a/1", "a/1", "a/2", "a/1/x", "b"]),
            scopes: pick([["s:r"], ["s:r"], ["s:r", "s:w"], ["read"], ["admin"], ["role:p"]]))
        request.audiences = pick([["x"], ["x"], ["x"], ["x", "y"], []])
        request.lifetimeSeconds = pick([nil, 100, 101, 1_000])
        if fault != .tokenWithoutRole { request.roleID = view.state.role(named: name)?.id }
        mint(request, in: view, through: role.life, mayHold: [])
    }

    /// By a client with the admin scope, which may ask for another audience.
    private mutating func exchange() {
        guard !tokens.isEmpty else { return }
        let parent: Token = pick(tokens)
        let view: TokenView = member().view
        guard case .accepted(let verified) = verdict(parent.bytes, view, now: history.now) else { return }
        var request = MintRequest(
            subject: parent.request.subject, scopes: pick([parent.request.scopes, [pick(parent.request.scopes)]]))
        request.audiences = pick([parent.request.audiences, ["y"]])
        request.expiresAtMax = parent.expiresAt
        if fault != .exchangeForgetsParent {
            request.client = MintRequest.Client(id: "gateway", narrowing: verified, at: history.now)
        }
        guard request.client != nil || fault == .exchangeForgetsParent else { return }
        mint(request, in: view, through: parent.issuedThrough, mayHold: parent.mayHold, since: parent.issuedAt)
    }

    private mutating func mint(
        _ request: MintRequest, in view: TokenView, through life: Int?, mayHold: Set<Int>, since: Int64? = nil
    ) {
        guard let token: MintedToken = try? TokenMinter.mint(request, in: view, now: history.now) else { return }
        tokens.append(
            Token(
                bytes: Array(token.token.utf8), request: request, issuedAt: since ?? token.issuedAt,
                expiresAt: token.expiresAt,
                issuedThrough: life, mayHold: mayHold))
    }

    /// The lagging member proposes a revocation through a role that it knows. Its cutoff is so early that it rejects no token.
    private mutating func revoke() -> String? {
        let name: String = pick(["p", "q"])
        let subject: String = pick(["a/1", "a/2", "b"])
        guard let record: RoleRecord = lagging.view.state.role(named: name) else { return nil }
        var actor = Actor(id: "holder", method: "token", address: nil)
        if fault != .changeWithoutRole { actor.role = ActingRole(record) }
        let isAllowed: Bool =
            roles[name].map {
                $0.life == lagging.roles[name]?.life && $0.limits.allow.contains(.revoke)
                    && Self.covers($0.limits.subjects, [subject])
            } ?? false
        let outcome: CommandOutcome = history.apply(Revoke(.subject(subject, before: 1), reason: nil), by: actor)
        let isDone: Bool = if case .done = outcome { true } else { false }
        return isDone == isAllowed ? nil : "revoking \(subject) through \(name): \(outcome)"
    }

    private static func covers(_ patterns: [String], _ values: [String]) -> Bool {
        values.allSatisfy { value in patterns.contains { meanings[$0]?.contains(value) == true } }
    }

    private func fits(_ token: Token) -> Bool {
        guard let life: Int = token.issuedThrough else { return true }
        guard let limits: RoleLimits = roles.values.first(where: { $0.life == life })?.limits else { return false }
        let request: MintRequest = token.request
        return limits.allow.contains(.tokens) && Self.covers(limits.subjects, [request.subject])
            && Self.covers(limits.scopes, request.scopes) && !request.audiences.isEmpty
            && Self.covers(limits.audiences, request.audiences)
            && (limits.secondsMax == 0 || token.expiresAt - token.issuedAt <= limits.secondsMax)
    }

    /// A token must be accepted exactly if it fits, and hold only roles that the model gives it.
    private mutating func firstViolation() -> String? {
        for token in tokens where token.expiresAt > history.now {
            let found: Verdict = verdict(token.bytes, view, now: history.now, cache: cache)
            guard found.reason == (fits(token) ? nil : .roleChanged) else {
                return "\(token.request) has the verdict \(found.reason?.rawValue ?? "accepted") with \(roles)"
            }
            guard case .accepted(let verified) = found else {
                rejectedCount += 1
                continue
            }
            let expected: [String] = roles.filter {
                token.request.scopes.contains("role:\($0.key)") && token.mayHold.contains($0.value.life)
            }.keys.sorted()
            let held: [String] = view.roles(heldBy: verified).map(\.name).sorted()
            guard held.allSatisfy(expected.contains) else {
                return "\(token.request) holds \(held), and may hold \(expected)"
            }
            acceptedCount += token.issuedThrough == nil ? 0 : 1
            heldCount += held.count
        }
        return nil
    }
}
