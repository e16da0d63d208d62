import JOSE
import HashTreeCollections
import Notation
import Raft
import TestTraits
import Testing
@testable import TrustStore

@Suite("The same log gives the same state")
struct ReplayTests {
    /// Commands that meet: few ids, so that most things exist, are repeated, replaced and removed.
    ///
    /// - Parameter kinds: of those in `body`. A history that was written down keeps to those that were there then.
    static func commands(seed: UInt64, count: Int, kinds: Int = 34, hasGaps: Bool = true) -> [(command: Command, gap: UInt64)] {
        var random = SplitMix64(seed: seed)
        var clock = Fixtures.start
        var index: UInt64 = 0
        var begun = LogIndex(2)
        var issuerSince = LogIndex(2)
        return (0..<count).map { number in
            let gap: UInt64 = hasGaps && Int.random(in: 0..<50, using: &random) == 0 ? .random(in: 1...70_000, using: &random) : 0
            index += 1 + gap
            clock += .random(in: -2_000...20_000, using: &random)
            let request = RequestID(high: 0, low: .random(in: 0..<UInt64(count) * 3, using: &random))
            let age = min(index - 1, Bool.random(using: &random) ? .random(in: 0...3, using: &random) : .random(in: 0...70_000, using: &random))
            let body = number == 0 ? Fixtures.founding() : self.body(&random, begun: begun, issuerSince: issuerSince, kinds: kinds)
            if body is BeginRevocationList { begun = LogIndex(index) }
            if body is NewIssuer || body is ChangeIssuer { issuerSince = LogIndex(index) }
            let proposal = TrustStore.Proposal(
                requestID: request, proposedAfter: LogIndex(index - 1 - age), actor: Fixtures.actor, change: body)
            return (Command(proposal, stampedAtMilliseconds: clock), gap)
        }
    }

    private static func body(_ random: inout SplitMix64, begun: LogIndex, issuerSince: LogIndex, kinds: Int) -> any Change {
        let small = UInt64.random(in: 1...4, using: &random)
        let kid = "k\(UInt64.random(in: 0...4, using: &random))"
        let jti = "j\(UInt64.random(in: 0...9, using: &random))"
        let seconds: Int64 = ([0, 5, 60] as [Int64]).randomElement(using: &random) ?? 0
        let digit = ["a", "b", "c"].randomElement(using: &random) ?? "a"
        switch Int.random(in: 0..<kinds, using: &random) {
        case 33: return Fixtures.allBodies.drop { !($0 is RecordBackup) }.randomElement(using: &random) ?? ForgetBroadRevocations()
        // Seldom: it takes members and tokens away.
        case 0 where Int.random(in: 0..<40, using: &random) == 0:
            return RebuildCluster(origin: .backup, member: Fixtures.recordedMember(small), revokeBefore: Bool.random(using: &random) ? seconds : nil)
        case 0: return Fixtures.founding()
        case 1, 2: return Fixtures.joinToken("t\(small)", for: "m\(small % 3 + 1)", in: seconds * 50)
        case 3: return RemoveJoinToken(id: "t\(small)")
        case 4: return Fixtures.join("t\(small)", Fixtures.recordedMember(small % 3 + 1, key: UInt8(seconds)))
        case 5:
            let member = Fixtures.memberID(small)
            return switch Int.random(in: 0..<5, using: &random) {
            case 0: SetServerCertificate(chain: [[UInt8(small)]], sealedKey: [7], isOperators: Bool.random(using: &random), fingerprint: Fixtures.fingerprint("a"))
            case 2: Fixtures.rotation(UInt8(small), signing: [kid])
            case 3 where Bool.random(using: &random): Fixtures.newAuthority(UInt8(small) + 20, after: [7], overlap: seconds)
            case 3: EndAuthorityOverlap(former: [7], shown: [9], chain: Bool.random(using: &random) ? [[9], [20]] : nil)
            case 1: RenewMemberCertificate(member, publicKey: Fixtures.recordedMember(small).publicKey, certificate: [8, UInt8(small)])
            default: ChangeMemberAddresses(member: member, addresses: ["h\(small):\(small)"])
            }
        case 6:
            guard Bool.random(using: &random) else { return RemoveMember(Fixtures.memberID(small), keepUntil: Fixtures.startSeconds + seconds) }
            return ChangeMember(
                    Fixtures.memberID(small), name: Bool.random(using: &random) ? "m\(small)" : nil, role: RoleWish.allCases.randomElement(using: &random),
                    isLeaving: Bool.random(using: &random))
        case 7:
            let start = Bool.random(using: &random) ? NewSigningKey.Start.active : .pending(activateInSeconds: seconds)
            return Fixtures.key(kid, SigningKeyAlgorithm.allCases.randomElement(using: &random) ?? .es256, start)
        case 8: return ActivateSigningKey(kid: kid, retiringSeconds: seconds)
        case 9: return RetireSigningKey(kid: kid, retiringSeconds: seconds)
        case 10: return Bool.random(using: &random) ? RemoveSigningKey(kid: kid) : RemoveNamedToken(id: jti, reason: nil)
        case 11: return RevokeToken(tokenID: jti, expiresAt: nil, reason: "r")
        // Seldom: from then on joiners of the first level are refused.
        // The recorded histories use fewer kinds, and stay within the released feature levels.
        case 12 where Int.random(in: 0..<20, using: &random) == 0: return RaiseFeatureLevel(kinds > 33 && small == 4 ? TrustState.featureLevel : min(Int64(small), 3))
        case 13:
            let policy = StalenessPolicy.allCases.randomElement(using: &random) ?? .refuse
            guard Bool.random(using: &random) else { return ChangeSettings(SettingsChange([.issuer: .string("https://h\(UInt64.random(in: 0...20, using: &random))")])) }
            return ChangeSettings(SettingsChange([.nbfLeewaySeconds: .integer(Int64(small)), .stalenessPolicy: .string(policy.rawValue)]))
        case 14: return Fixtures.certificate(digit)
        case 15:
            let version = Bool.random(using: &random) ? nil : LogIndex(small)
            guard Bool.random(using: &random) else { return RemoveCertificate(fingerprint: Fixtures.fingerprint(digit), expectedVersion: version) }
            let replacement = ChangeCertificate.Replacement(fingerprint: Fixtures.fingerprint("d"), certificate: [4])
            return ChangeCertificate(
                    fingerprint: Fixtures.fingerprint(digit), expectedVersion: version, name: "n\(seconds)",
                    replacement: Bool.random(using: &random) ? replacement : nil)
        case 16:
            let token = Fixtures.addToken("o\(small)", secret: UInt8(small), in: seconds * 50)
            return Bool.random(using: &random) ? token : RemoveAddToken(id: "o\(small)")
        case 17: return Fixtures.redemption(secret: UInt8(small), digit: digit)
        case 18:
            let targets: [Revoke.Target] = [
                .subject(jti, before: nil), .subject(jti, before: seconds), .certificate(fingerprint: Fixtures.fingerprint(digit)),
                .key(kid: kid), .everything(before: nil),
            ]
            return Revoke(targets.randomElement(using: &random) ?? targets[0], reason: nil)
        case 19: return WithdrawRevocation(id: "\(UInt64.random(in: 2...40, using: &random))")
        case 20:
            let tokens = (0...small).map { RevokeTokens.Token(id: "j\($0)", expiresAt: Fixtures.startSeconds + seconds) }
            return RevokeTokens(tokens, reason: nil)
        case 21: return ForgetRevocations(tokenIDs: [jti, "j\(small)"])
        case 22: return Fixtures.imported("i\(small)", ImportedKeyOrigin.allCases.randomElement(using: &random) ?? .lotus)
        case 23: return RemoveImportedKey(id: "i\(small)")
        case 24:
            let fingerprint = Fixtures.fingerprint(digit)
            let change = ChangeAuthority(fingerprint: fingerprint, name: "n\(small)", listURL: Bool.random(using: &random) ? "" : "http://h/\(small)")
            return [Fixtures.authority(digit), change, RemoveAuthority(fingerprint: fingerprint)]
                .randomElement(using: &random) ?? change
        case 25, 26, 27: return listBody(digit, begun, &random)
        case 28: return Bool.random(using: &random) ? Fixtures.issued(digit, through: seconds) : ForgetIssuedCertificates()
        case 29:
            guard Int.random(in: 0..<8, using: &random) == 0 else { return Fixtures.clusterList(Int64(small)) }
            return SetTime(seconds: Fixtures.startSeconds - 100 - seconds, keyIDs: [kid])
        case 30:
            let client = Fixtures.client(small, secret: UInt8(small))
            let change = ChangeOAuthClient(
                id: client.id, scopes: [jti], secret: Bool.random(using: &random) ? .init(hash: Fixtures.secretHash(UInt8(seconds)), formerSeconds: seconds) : nil)
            return [client, change, RemoveOAuthClient(id: client.id)].randomElement(using: &random) ?? client
        case 31, 32: return issuerBody(small, issuerSince, &random)
        default: return Fixtures.named(jti, key: kid)
        }
    }

    private static func issuerBody(_ small: UInt64, _ since: LogIndex, _ random: inout SplitMix64) -> any Change {
        let issuer = Fixtures.issuer("i\(small % 2)", issuer: "https://i\(small % 3)")
        var rule = Fixtures.rule
        if Bool.random(using: &random) { rule.name = "" }
        let changes: [any Change] = [
            issuer, issuer, ChangeIssuer(name: issuer.name, audiences: ["a\(small)"]), RemoveIssuer(name: issuer.name),
            SetIssuerKeys([Fixtures.issuerKey("k\(small)")], of: IssuerRecord(settings: issuer, sourceVersion: since)),
            NoteIssuerFetch(fault: Bool.random(using: &random) ? "down" : nil, of: IssuerRecord(settings: issuer, sourceVersion: since)), AskForIssuerKeys(of: issuer.name),
            AddIssuerRule(rule, to: issuer.name), AddIssuerRule(rule, to: issuer.name), RemoveIssuerRule(rule.name.isEmpty ? "1" : rule.name, of: issuer.name),
            Revoke(.issuer(issuer.name, before: nil), reason: nil), Revoke(.session("s\(small)", issuer: issuer.name), reason: nil),
        ]
        return changes.randomElement(using: &random) ?? issuer
    }

    /// An import is of several entries that must meet, so each step is likely to find the one before it.
    private static func listBody(_ digit: String, _ begun: LogIndex, _ random: inout SplitMix64) -> any Change {
        let id = RevocationListRecord.id(begun)
        switch Int.random(in: 0..<6, using: &random) {
        case 0, 1:
            let number: String? = Bool.random(using: &random) ? nil : ["1", "a", "10"].randomElement(using: &random)
            return BeginRevocationList(authority: Fixtures.fingerprint(digit), contents: Fixtures.list(number, count: .random(in: 0...2, using: &random)))
        case 2, 3: return Fixtures.serials(id, [[.random(in: 0...3, using: &random)]], at: .random(in: 0...1, using: &random))
        case 4: return CommitRevocationList(id: id)
        default: return RemoveRevocationList(id: id)
        }
    }

    @Test("applied once, replayed from bytes, or reloaded from rows: one state", .slow, arguments: 0..<UInt64(24))
    func replay(seed: UInt64) throws {
        let commands = Self.commands(seed: seed, count: 300)
        var live = Log()
        var replayed = Log()
        for (command, gap) in commands {
            live.index += gap
            let first = live.apply(command)
            replayed.index += gap
            let second = replayed.apply(try Command(decoding: command.encode()))
            #expect(first.outcome == second.outcome && first.changes == second.changes, "seed \(seed) entry \(live.index)")
        }
        #expect(live.state == replayed.state, "seed \(seed)")
        #expect(try live.reloaded() == live.state, "seed \(seed)")
    }

    @Test("a member that restarts at any entry goes on as if it had not", .slow, arguments: 0..<UInt64(12))
    func restarts(seed: UInt64) throws {
        var random = SplitMix64(seed: seed &+ 1_000)
        var live = Log()
        var restarting = TrustState()
        for (command, gap) in Self.commands(seed: seed, count: 200) {
            live.index += gap
            live.apply(command)
            restarting = restarting.applying(command, at: LogIndex(live.index)).state
            #expect(restarting == live.state, "seed \(seed) entry \(live.index)")
            if Int.random(in: 0..<20, using: &random) == 0 { restarting = try live.reloaded() }
        }
    }

    @Test("a refusal or a repeat changes the time and the answers, nothing else", arguments: 0..<UInt64(12))
    func refusalsChangeNothing(seed: UInt64) {
        var live = Log()
        for (command, gap) in Self.commands(seed: seed, count: 300) {
            live.index += gap
            let before = live.state
            let transition = live.apply(command)
            guard transition.refusal != nil || transition.isRepeat else { continue }
            #expect(Set(transition.changes.map(\.collection)).isSubset(of: [.meta, .requests]))
            #expect(live.state.cluster == before.cluster && live.state.members == before.members)
            #expect(live.state.signingKeys == before.signingKeys && live.state.joinTokens == before.joinTokens)
            #expect(live.state.certificates == before.certificates && live.state.addTokens == before.addTokens)
            #expect(live.state.broadRevocations == before.broadRevocations)
            #expect(live.state.authorities == before.authorities && live.state.revocationLists == before.revocationLists)
            #expect(live.state.revokedSerials == before.revokedSerials)
            #expect(live.state.issuedCertificates == before.issuedCertificates && live.state.clusterList == before.clusterList)
            #expect(live.state.revokedTokens == before.revokedTokens && live.state.namedTokens == before.namedTokens)
            #expect(live.state.importedKeys == before.importedKeys && live.state.issuers == before.issuers)
        }
    }

    @Test("the random commands reach grants and refusals of many kinds", .slow)
    func coverage() {
        var refusals: Set<RefusalCode> = []
        var granted: Set<ChangeKind> = []
        var repeats = 0
        for seed in 0..<UInt64(96) {
            var live = Log()
            for (command, gap) in Self.commands(seed: seed, count: 300) {
                live.index += gap
                let transition = live.apply(command)
                if let refusal = transition.refusal { refusals.insert(refusal) } else { granted.insert(command.change.kind) }
                repeats += transition.isRepeat ? 1 : 0
            }
        }
        // A renewal needs a renewable certificate in the second half of its lifetime, which random commands do not reach.
        var renewing = Log.founded()
        for change in Fixtures.renewals + APIKeyCommandTests.changes + APIKeyCommandTests.edits + AdmissionTests.changes + ImportedRotationTests.changes where renewing.apply(change, after: 20_000).refusal == nil { granted.insert(change.kind) }
        for change in PreviousVerifierTests.rareChanges where renewing.apply(change).refusal == nil { granted.insert(change.kind) }
        // A difference needs the ID of an earlier CRL, which random commands do not name.
        var refreshing = Log.founded()
        for change in RevocationListDifferenceTests.refreshes(afterEntry: Int(refreshing.index)) + [Fixtures.authority("b"), SharedRevocationListTests.failedFetch] + LastingRevocationTests.changes
        where refreshing.apply(change).refusal == nil {
            granted.insert(change.kind)
        }
        #expect(granted.isSuperset(of: Fixtures.allBodies.map(\.kind)))
        #expect(refusals.count >= 15, "\(refusals)")
        #expect(repeats > 100)
    }

    @Test("time never runs backwards, whatever the leaders' clocks do")
    func monotoneTime() {
        var log = Log.founded()
        var last = log.state.appliedAtMilliseconds
        for step in [5_000, -9_000, 1, -1, Int64(1) << 41, -(Int64(1) << 41)] {
            log.apply(RemoveJoinToken(id: "x"), after: step)
            #expect(log.state.appliedAtMilliseconds >= last)
            last = log.state.appliedAtMilliseconds
        }
    }

    @Test("the log's own text of a founded state is stable: a change here is a change of format")
    func stableBytes() throws {
        var log = Log.founded(level: 1)
        log.apply(RevokeToken(tokenID: "j1", expiresAt: 7, reason: nil))
        let row = try #require(log.rows[.revokedTokens]?["j1"])
        #expect(
            String(decoding: row, as: UTF8.self)
                == #"{"token_id":"j1","expires_at":7,"created_at":1700000000,"created_by":"alice","index":2}"#)
        let request = try #require(log.rows[.requests]?["0000000000000002"])
        #expect(
            String(decoding: request, as: UTF8.self)
                == #"{"request_id":"00000000000000070000000000000002","index":2,"kind":"revoke_token","outcome":{"done":{"id":"2","index":2}}}"#)
    }
}
