import HashTreeCollections
import Raft
import Testing

@testable import TrustStore

@Suite("Records of changes to trust, and the list of secrets")
struct TrustChangeTests {
    private static let actor = {
        var actor = Fixtures.actor
        actor.trace.add(IssuanceTrace.Step(principal: "0123456789abcdef", index: .zero, seconds: 1))
        return actor
    }()

    private static func command(_ change: any Change, after log: Log) -> Command {
        let proposal = TrustStore.Proposal(
            requestID: RequestID(high: 77, low: log.state.lastCommandIndex.rawValue),
            proposedAfter: log.state.lastCommandIndex,
            actor: actor.recorded(for: change), change: change)
        return Command(proposal, stampedAtMilliseconds: Fixtures.start)
    }

    @Test("changes are recorded with their trace from feature level 4", arguments: [3, TrustState.featureLevel])
    func recorded(level: Int64) throws {
        var kinds: Set<TrustChangeRecord.Kind> = []
        for seed in UInt64(0)..<12 {
            var log = Log.founded(level: level)
            log.apply(Revoke(.subject("cart", before: 1), reason: nil))
            var member = Fixtures.member(2)
            member.featureLevel = level
            let first: [any Change] = [
                Fixtures.joinToken(), Fixtures.join("t1", member),
                WithdrawRevocation(id: String(log.state.lastCommandIndex.rawValue)),
                SetServerCertificate(
                    chain: [[1]], sealedKey: [1], isOperators: true, fingerprint: Fixtures.fingerprint("a")),
            ]
            for change in first + ReplayTests.commands(seed: seed, count: 200).map(\.command.change)
            where !(change is RaiseFeatureLevel) {
                log.apply(Self.command(change, after: log))
            }
            kinds.formUnion(log.state.trustChanges.filter { !$0.trace.isEmpty }.map(\.kind))
            #expect(try log.reloaded() == log.state)
        }
        #expect(
            level == 3
                ? kinds.isEmpty
                : kinds.isSuperset(of: [.member, .authority, .issuer, .key, .revocation, .serverCertificate]),
            "\(kinds)")
    }

    @Test("a full table drops its oldest record and reports the gap")
    func full() {
        let log = Log.founded()
        var state = log.state
        #expect(state.trustChangesMissingUntil == nil)
        for number in 0..<TrustChangeRecord.countMax {
            TrustChangeRecord(
                kind: .role, id: "\(number)", changedAt: Int64(number + 7), index: LogIndex(UInt64(number))
            ).put(into: &state)
        }
        _ = state.apply(Self.command(Fixtures.issuer(), after: log), at: LogIndex(30_000))
        #expect(Array(state.trustChanges).count == TrustChangeRecord.countMax && state.trustChangesMissingUntil == 7)
    }

    @Test("every encrypted field of a stored record belongs to a kind of secret that the rotation handles")
    func encryptedFields() {
        struct Finder: FieldVisitor {
            var names: [String] = []
            mutating func visit<Value: FieldValue>(_ field: Field<Value>, _ value: inout Value) {
                if field.name.hasPrefix("sealed") { names.append(field.name) }
            }
        }
        func fields<Stored: Row>(_ type: Stored.Type) -> [String] {
            var record = Stored()
            var finder = Finder()
            record.fields(&finder)
            return finder.names.map { "\(Stored.collection.rawValue).\($0)" }
        }
        let handled = EncryptedSecret.Kind.allCases.map { kind in
            switch kind {
            case .joinToken: "join_tokens.sealed_secret"
            case .addToken: "add_tokens.sealed_secret"
            case .encryptionKey: "members.sealed_data_key"
            case .signingKey: "signing_keys.sealed_private_key"
            case .nodeSecret, .importedKey: "imported_keys.sealed_secret"
            case .clusterAuthority: "cluster.sealed_ca_key"
            case .serverCertificate: "cluster.sealed_server_key"
            }
        }
        // This key only names imported secrets. It gives no access, and must stay the same.
        let kept = ["cluster.sealed_import_id_key"]
        #expect(Set(Registry.rows.values.flatMap { fields($0) }) == Set(handled + kept))
    }
}
