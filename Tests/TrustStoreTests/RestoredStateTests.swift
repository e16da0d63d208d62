import Crypto
import HashTreeCollections
import Notation
import Raft
import Storage
import TestTraits
import Testing
import Tokens

@testable import Cluster
@testable import TrustStore

@Suite("A restore that replays the log")
struct RestoredStateTests {
    static let changes: [any Change] =
        [
            SettlePreviousMembers([Fixtures.memberID(2)], haveStopped: true, discardThrough: LogIndex(9)),
            Revoke(.everything(before: 7), reason: nil, keepsAPIKeys: true),
            RemovePreviousVerifier(named: "v1"), MarkTestCopy(id: "copy"),
        ] + SecondClusterStateTests.changes

    static let reviews: [any Change] = [
        ReviewHistory("original", through: LogIndex(9)), ConfirmStalenessPolicy(endedAt: LogIndex(9)),
    ]

    /// A log, with the state and the hash after each entry.
    struct History {
        var logs = [Log()]
        var chains = [AppliedPoint.start.chain]
        var entries: [Entry] = []
        var accepted: [ChangeKind?] = []

        private var gapMilliseconds: Int64 = 20_000

        init(_ changes: [any Change], gapMilliseconds: Int64 = 20_000) {
            self.gapMilliseconds = gapMilliseconds
            for change in changes { append(change) }
        }

        /// Random commands rarely reach a renewal, an API key or a new encryption key, so every fourth history starts with those.
        init(seed: UInt64) {
            let random = ReplayTests.commands(seed: seed, count: 300, hasGaps: false).map(\.command.change)
            var changes = random
            if seed.isMultiple(of: 4) {
                changes =
                    [changes[0], RaiseFeatureLevel(TrustState.featureLevel)] + Fixtures.renewals
                    + APIKeyCommandTests.changes + APIKeyCommandTests.edits + AdmissionTests.changes + [
                        Fixtures.rotation(signing: ["k0"])
                    ]
                changes += ImportedRotationTests.changes
                changes += PreviousVerifierTests.rareChanges + RestoredStateTests.reviews + random[1..<10]
                changes += RevocationListDifferenceTests.refreshes(afterEntry: changes.count)
            }
            self.init(changes)
        }

        mutating func append(_ change: any Change, by actor: TrustStore.Actor = Fixtures.actor) {
            var log = logs[entries.count]
            let proposal = Proposal(
                requestID: log.nextRequest(), proposedAfter: LogIndex(log.index), actor: actor, change: change)
            let command = Command(
                proposal, stampedAtMilliseconds: Fixtures.start + gapMilliseconds * max(0, Int64(log.index) - 1))
            accepted.append(log.apply(command).refusal == nil ? change.kind : nil)
            let entry = Entry(index: LogIndex(log.index), term: Term(1), kind: .command, payload: command.encode())
            chains.append(LogChain.link(entry, after: chains[entries.count]))
            entries.append(entry)
            logs.append(log)
        }

        func backup(at index: Int) throws -> Replay {
            var point = AppliedPoint.start
            point.position = entries[index - 1].position
            point.chain = chains[index]
            return Replay(try logs[index].reloaded(), at: point)
        }

        func export(from first: Int = 1, into later: inout LaterEntries) throws {
            for (entry, chain) in zip(entries, chains.dropFirst()).dropFirst(first - 1) {
                try later.take(
                    index: entry.index.rawValue, term: entry.term.rawValue, kind: UInt64(entry.kind.rawValue),
                    bytes: entry.payload, chain: chain)
            }
        }

        func replayed(after index: Int, until limit: ReplayLimit?) throws -> ReplayedHistory {
            var later = LaterEntries(after: UInt64(index), chain: chains[index])
            try export(into: &later)
            return try ReplayedHistory(later.entries, after: backup(at: index), until: limit)
        }
    }

    private static let start: [any Change] = [Fixtures.founding(), RaiseFeatureLevel(TrustState.featureLevel)]

    private func validTokens(in state: TrustState) -> Set<String> {
        let view = TokenView(state: state, keys: KeyRing())
        return Set(
            state.namedTokens.values.filter { TokenStatus(of: $0, in: view, at: Fixtures.startSeconds + 60) == .active }
                .map(
                    \.id))
    }

    @Test("a random backup and limit give the original's state at that entry, with every kind of change", .slow)
    func randomHistories() throws {
        var replayedKinds: Set<ChangeKind> = [FoundCluster.kind]
        var validCount = 0
        for seed in 0..<UInt64(160) {
            var random = SplitMix64(seed: seed)
            let history = History(seed: seed)
            let backup = Int.random(in: 1...history.entries.count / 3, using: &random)
            let until = Int.random(in: backup...history.entries.count, using: &random)
            let limit: ReplayLimit =
                seed % 3 == 0 && until > 1
                ? .time(Fixtures.startSeconds + 20 * Int64(until - 2)) : .index(UInt64(until))
            let kept = try history.replayed(after: backup, until: limit).kept
            let original = history.logs[until]
            try #require((kept.state == original.state) as Bool, "seed \(seed)")
            replayedKinds.formUnion(history.accepted[backup..<until].compactMap(\.self))

            let rebuilding = try Rebuilding(
                after: kept, hardState: HardState(), RebuildCluster(origin: .backup, member: Fixtures.member(99)))
            var restored = kept
            // Verdicts depend only on rows, and a rebuild must change no row of a credential.
            let changed = Set(try restored.apply(rebuilding.entries).changes.map(\.collection))
            #expect(
                changed.isSubset(of: [
                    .meta, .requests, .cluster, .members, .removedMembers, .joinTokens, AddTokenRecord.collection,
                    UseTrackingRecord.collection, TrustChangeRecord.collection, TracingStartRecord.collection,
                ]))
            #expect(restored.state.settings == original.state.settings, "seed \(seed)")
            #expect(validTokens(in: restored.state) == validTokens(in: original.state), "seed \(seed)")
            validCount += validTokens(in: original.state).count
        }
        #expect(Set(ChangeKind.all).subtracting(replayedKinds).map(\.name) == [])
        #expect(validCount > 20)
    }

    @Test("the review lists replayed sources of trust and undone restrictions, and nothing else")
    func review() throws {
        var wider = PutRole(name: "shop")
        wider.allow = [.audit, .backup]
        var narrower = wider
        narrower.allow = [.audit]
        var creation = narrower
        creation.newID = "r1"
        let changes: [any Change] = [
            APIKeyCommandTests.changes[0], Fixtures.authority("b"), creation, wider, narrower,
            Revoke(.everything(before: nil), reason: nil),
        ]
        let replayed = try History(Self.start + changes).replayed(after: 2, until: .index(4))
        #expect(replayed.grants.map(\.index) == [4])
        #expect(replayed.undone.map(\.index) == [7, 8])
    }

    private func isRefused(_ result: Result<TrustState, StartError>, at index: Int) -> Bool {
        guard case .failure(let error) = result else { return false }
        return error.description.contains("cannot repeat entry \(index),")
    }

    @Test(
        "the old certificate of a renewed CA stays only if all new ones have its type",
        arguments: [TrustedCertificateType.client, .metrics])
    func renewedWithType(type: TrustedCertificateType) throws {
        let founding = try Founding(
            id: Fixtures.memberID(1), name: "m1", advertise: ["10.0.0.1:8443"], now: Fixtures.startSeconds)
        let old = NewAuthority(
            fingerprint: Fixtures.fingerprint("a"), certificate: founding.command.caCertificate, name: "old")
        var new = NewAuthority(fingerprint: Fixtures.fingerprint("b"), certificate: old.certificate, name: "new")
        new.type = type
        let sameType = NewAuthority(fingerprint: Fixtures.fingerprint("c"), certificate: old.certificate, name: "same")
        let history = History(Self.start + [old, RemoveAuthority(fingerprint: old.fingerprint), new, sameType])
        let backup = try history.backup(at: 3).state
        let comparison = RevocationComparison(
            before: backup, after: try history.backup(at: 6).state, sinceIndex: backup.lastCommandIndex)
        #expect(comparison.authorityRemovals(in: backup).isEmpty == (type == .client))
    }

    @Test("a limit outside the export, a gap and an oversized export are refused")
    func refusals() throws {
        let history = History(Self.start + APIKeyCommandTests.changes)
        for limit: ReplayLimit in [.index(1), .index(6), .time(0)] {
            #expect(throws: StartError.self) { try history.replayed(after: 2, until: limit) }
        }
        var later = LaterEntries(after: 2, chain: history.chains[2])
        #expect(throws: AuditFault.self) { try history.export(from: 4, into: &later) }
        later.bytesMax = history.entries[2...].map(\.payload.count).reduce(-1, +)
        #expect(throws: AuditFault.self) { try history.export(into: &later) }
    }

    @Test("a survivor's own entries bridge a gap, and give way only to a later term", arguments: [0, 2] as [UInt64])
    func survivor(term: UInt64) throws {
        let history = History(Self.start + APIKeyCommandTests.changes)
        let uncommitted = Entry(index: LogIndex(4), term: Term(term), kind: .noop, payload: [])
        var later = LaterEntries(after: 2, chain: history.chains[2], own: [history.entries[2], uncommitted])
        try history.export(from: 4, into: &later)
        #expect(later.missing == (term == 0 ? Array(history.entries[3...]) : []))
    }

    @Test("revoking only JWTs keeps API keys, and never brings back a revoked one", arguments: [true, false])
    func keepingKeys(isKeptFirst: Bool) {
        let jwts = Revoke(.everything(before: Fixtures.startSeconds + 30), reason: nil, keepsAPIKeys: true)
        let all = Revoke(.everything(before: Fixtures.startSeconds + 10), reason: nil)
        let changes: [any Change] = [
            APIKeyCommandTests.changes[0], Fixtures.named("j1"), isKeptFirst ? jwts : all, isKeptFirst ? all : jwts,
        ]
        let states = History(Self.start + changes).logs.suffix(3).map(\.state)
        #expect(states.map { validTokens(in: $0).count } == [2, isKeptFirst ? 1 : 0, 0])
        let views = states.map { TokenView(state: $0, keys: KeyRing()) }
        let loss = CredentialLoss(from: views[0], to: views[1], at: Fixtures.startSeconds + 60)
        #expect(loss.apiKeyCount == (isKeptFirst ? 0 : 1) && loss.tokenCount == 1 && loss.isPermanent)
    }
}
