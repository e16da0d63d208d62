import Crypto
import HashTreeCollections
import JOSE
import Notation
import Raft
import TestTraits
import Testing
import Tokens
import TrustStore

@Suite("Revoking a credential with its descendants")
struct DescendantRevocationTests {
    private struct Tally {
        var revoked = 0, spared = 0, depth = 0
    }

    private let key: JWSSigningKey
    private let certificates: [Certificate]

    init() throws {
        key = try TestKeys.make(.es256)
        certificates = try (0..<6).map { _ in try World.Client(.es256).certificate }
    }

    /// - Returns: a description of the first violation in this seed's history.
    private func violation(seed: UInt64, fault: IssuanceHistory.Fault? = nil, tally: inout Tally) throws -> String? {
        var run = IssuanceHistory(seed: seed, key: key, certificates: certificates, fault: fault)
        for _ in 0..<3 {
            let start = run.history.now
            for _ in 0..<14 { try run.step() }
            let issuers = Set(run.nodes.flatMap(\.ancestors.keys)).sorted()
            guard let root = issuers.randomElement(using: &run.random) else { continue }
            let since =
                Bool.random(using: &run.random) ? 0 : Int64.random(in: start...run.history.now, using: &run.random)
            func isMeant(_ position: Int) -> Bool {
                position == root || run.nodes[position].ancestors[root] ?? -1 >= since
            }
            let before = run.history.view
            let count = run.nodes.count
            let thieves = run.nodes.indices.filter(isMeant)
            run.revoke(root, since: since, thieves: thieves)
            let after = run.history.view
            for (position, node) in run.nodes.enumerated() {
                let worked = position >= count || run.works(node, in: before)
                guard run.works(node, in: after) == (worked && !isMeant(position)) else {
                    return "seed \(seed): \(node.name) \(isMeant(position) ? "survives" : "is affected")\n"
                        + run.log.joined(separator: "\n")
                }
                guard worked else { continue }
                if isMeant(position) { tally.revoked += 1 } else { tally.spared += 1 }
                if isMeant(position) { tally.depth = max(tally.depth, node.ancestors.count) }
            }
        }
        return nil
    }

    private func search(_ seeds: Range<UInt64>) throws {
        var tally = Tally()
        for seed in seeds {
            if let violation = try violation(seed: seed, tally: &tally) { Issue.record("\(violation)") }
        }
        #expect(tally.revoked > seeds.count * 3 && tally.spared > seeds.count * 3 && tally.depth >= 4, "\(tally)")
    }

    @Test("in random histories, exactly the credential and its descendants stop working", .slow)
    func histories() throws { try search(0..<25) }

    @Test("the same holds in many more histories", .long)
    func withMoreSeeds() throws { try search(25..<300) }

    @Test(
        "the search finds a survivor when a part of the mechanism is left out",
        arguments: IssuanceHistory.Fault.allCases)
    func faults(fault: IssuanceHistory.Fault) throws {
        var tally = Tally()
        let found = try (0..<UInt64(200)).first { try violation(seed: $0, fault: fault, tally: &tally) != nil }
        #expect(found != nil)
    }

    private func mint(_ subject: String, _ trace: IssuanceTrace, in history: TrustHistory) throws(MintError) -> [UInt8]
    {
        var request = MintRequest(subject: subject, scopes: ["admin"])
        request.trace = trace
        return Array(try TokenMinter.mint(request, in: history.view, now: history.now).token.utf8)
    }

    @Test("a chain of distinct principals ends with an error at the limit, but one subject can renew itself forever")
    func limit() throws {
        let history = TrustHistory(now: World.now, signing: key)
        func depth(_ subject: (Int) -> String) throws -> Int {
            var trace = IssuanceTrace()
            for depth in 0..<100 {
                let bytes: [UInt8]
                do throws(MintError) { bytes = try mint(subject(depth), trace, in: history) } catch {
                    #expect(error == .traceTooLong)
                    return depth
                }
                guard case .accepted(let token) = verdict(bytes, history.view) else { return -1 }
                trace = history.view.trace(ofCaller: token, at: history.now)
            }
            return 100
        }
        #expect(try depth { "s\($0)" } == IssuanceTrace.stepsMax + 1)
        #expect(try depth { _ in "ci" } == 100)
    }

    @Test("a principal can issue again after the revocation, and a second revocation keeps the first in force")
    func periods() throws {
        var history = TrustHistory(now: World.now, signing: key)
        var tokens: [(bytes: [UInt8], isRevoked: Bool)] = []
        for _ in 0..<4 {
            for isRevoked in [false, true] {
                history.now += 10
                let trace = history.view.trace(ofCaller: "ann", at: history.now)
                tokens.append((try mint("x", trace, in: history), isRevoked))
            }
            var plan = AccessRevocation(of: .holder("ann"), extent: .descendants, since: history.now)
            for action in plan.nextRound(in: history.view, at: history.now) { history.apply(action.change) }
        }
        try history.restart()
        for token in tokens {
            #expect(
                verdict(token.bytes, history.view, now: history.now).reason == (token.isRevoked ? .tokenRevoked : nil))
        }
    }

    @Test("a revocation after a restore covers tokens whose log index is ahead of the restored log")
    func restoredLog() throws {
        var history = TrustHistory(now: World.now, signing: key)
        var trace = IssuanceTrace()
        trace.add(.init(principal: Principal.digest(of: "ann"), index: LogIndex(5_000), seconds: history.now))
        let token = try mint("x", trace, in: history)
        history.now += 600
        var plan = AccessRevocation(of: .holder("ann"), extent: .descendants)
        for action in plan.nextRound(in: history.view, at: history.now) { history.apply(action.change) }
        #expect(verdict(token, history.view, now: history.now).reason == .tokenRevoked)
    }

    @Test(
        "after an upgrade, stored credentials without a trace are followed by their creator, and unnamed tokens are reported"
    )
    func upgrade() throws {
        var history = TrustHistory(now: World.now, signing: key, featureLevel: 2)
        let record = RecordToken(
            id: "old", name: "old", subject: "ghost", scopes: ["admin"], keyID: key.keyID, issuedAt: history.now,
            expiresAt: history.now + 9_000)
        history.apply(record, by: TrustStore.Actor(id: "ann", method: "token", address: nil))
        history.now += 100
        history.apply(RaiseFeatureLevel(TrustState.featureLevel))
        let upgradedAt = history.now
        history.now += 100
        let child = try mint("x", history.view.trace(ofCaller: "ghost", at: history.now), in: history)
        var plan = AccessRevocation(of: .holder("ann"), extent: .ownAndDescendants)
        for action in plan.nextRound(in: history.view, at: history.now) { history.apply(action.change) }
        #expect(history.state.revokedTokens.contains("old"))
        #expect(verdict(child, history.view, now: history.now).reason == .tokenRevoked)
        #expect(history.view.untracedTokensIssuedUntil(at: history.now) == upgradedAt)
        history.apply(Revoke(.everything(before: upgradedAt), reason: nil))
        #expect(history.view.untracedTokensIssuedUntil(at: history.now) == nil)
    }

    @Test(
        "a certificate from before the upgrade passes on its creator, and an expired token does not taint its subject")
    func untracedRecords() throws {
        let certificate = certificates[0]
        var history = TrustHistory(now: certificate.notBeforeAt, signing: key, featureLevel: 2)
        let ann = TrustStore.Actor(id: "ann", method: "token", address: nil)
        history.apply(
            NewCertificate(
                fingerprint: certificate.fingerprint, certificate: certificate.der, type: .client, name: "c"),
            by: ann)
        history.apply(
            RecordToken(
                id: "old", name: "old", subject: "shared", scopes: ["admin"], keyID: key.keyID, issuedAt: history.now,
                expiresAt: history.now + 10), by: ann)
        history.now += 100
        history.apply(RaiseFeatureLevel(TrustState.featureLevel))
        history.now += 100
        let child = try mint("x", history.view.trace(ofCaller: certificate.fingerprint, at: history.now), in: history)
        let unrelated = try mint("y", history.view.trace(ofCaller: "shared", at: history.now), in: history)
        history.apply(RemoveCertificate(fingerprint: certificate.fingerprint, expectedVersion: nil))
        var plan = AccessRevocation(of: .holder("ann"), extent: .ownAndDescendants)
        for action in plan.nextRound(in: history.view, at: history.now) { history.apply(action.change) }
        #expect(verdict(child, history.view, now: history.now).reason == .tokenRevoked)
        #expect(verdict(unrelated, history.view, now: history.now).reason == nil)
    }

    @Test("a member that joined with the owner's join token is reported")
    func member() throws {
        var history = TrustHistory(now: World.now, signing: key)
        let hash = [UInt8](repeating: 7, count: 32)
        let trace = history.view.trace(ofCaller: "ann", at: history.now)
        history.apply(
            AddJoinToken(id: "j", memberName: "m2", secretHash: hash, expiresAt: history.now + 60),
            by: TrustStore.Actor(id: "ann", method: "token", address: nil, trace: trace))
        var member = NewMember(
            id: MemberID(high: 2, low: 2), name: "m2", addresses: ["10.0.0.2:8443"], publicKey: [3], certificate: [4])
        member.featureLevel = TrustState.featureLevel
        history.apply(JoinMember(tokenID: "j", secretHash: hash, member: member))
        #expect(AccessGraph(of: .holder("ann"), in: history.view, at: history.now).items.map(\.kind) == [.member])
    }

    @Test("a trace survives encoding, and a damaged one is rejected or encodes again", arguments: UInt64(0)..<4)
    func encoding(seed: UInt64) throws {
        var random = SplitMix64(seed: seed)
        var rejected = 0
        for _ in 0..<200 {
            var trace = IssuanceTrace()
            for _ in 0..<Int.random(in: 1...5, using: &random) {
                trace.add(
                    .init(
                        principal: Principal.digest(of: "\(random.next() % 4)"), index: LogIndex(random.next() >> 20),
                        seconds: Int64(random.next() >> 20)))
            }
            #expect(IssuanceTrace(json: trace.json) == trace)
            var bytes = trace.json.encoded()
            bytes[Int.random(in: bytes.indices, using: &random)] =
                Array(".-+9 a".utf8).randomElement(using: &random) ?? 0
            guard let json = try? JSON(parsing: bytes), let damaged = IssuanceTrace(json: json) else {
                rejected += 1
                continue
            }
            #expect(IssuanceTrace(json: damaged.json) == damaged)
        }
        #expect(rejected > 50)
        let world = try World(.es256)
        let token = try world.token(claims: [Principal.traceClaim: ["not a step"]])
        #expect(verdict(token, try world.view()).reason == .malformed)
    }
}
