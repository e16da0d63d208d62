import HashTreeCollections
import JOSE
import Raft
import Testing

@testable import TrustStore

@Suite("Changes that expect a version")
struct ConditionalChangeTests {
    private static let clientID: String = OAuthClientID.of(random: String(repeating: "a", count: 20))
    private static let fingerprint = String(repeating: "b", count: 64)

    private static func rule(_ name: String) -> IssuerRule {
        IssuerRule(name: name, match: [ClaimMatch("sub", [name])], scopes: ["read"])
    }

    @Test("the log rejects a change for an outdated version and accepts it for the current one", arguments: 0..<6)
    func versions(number: Int) throws {
        let creations: [any Change] = [
            NewIssuer(name: "corp", issuer: "https://corp.example", audiences: ["a"]),
            NewOAuthClient(id: Self.clientID, name: "c", scopes: [], secretHash: [UInt8](repeating: 1, count: 32)),
            NewAuthority(fingerprint: Self.fingerprint, certificate: [1], name: "ca"),
        ]
        let changes: [any ConditionalChange] = [
            ChangeIssuer(name: "corp", audiences: ["b"]), ChangeOAuthClient(id: Self.clientID, name: "d"),
            ChangeAuthority(fingerprint: Self.fingerprint, name: "other"), RemoveIssuer(name: "corp"),
            RemoveOAuthClient(id: Self.clientID), RemoveAuthority(fingerprint: Self.fingerprint),
        ]
        var log: Log = Log.founded()
        #expect(log.apply(creations[number % 3]).refusal == nil)
        let version: LogIndex = log.state.lastCommandIndex
        var change: any ConditionalChange = changes[number]
        change.expectedVersion = LogIndex(version.rawValue - 1)
        #expect(log.apply(change).refusal == .versionChanged)
        change.expectedVersion = version
        #expect(log.apply(change).refusal == nil)
    }

    @Test("replacing an issuer's rules invalidates derived tokens unless it only appends rules")
    func replacedRules() throws {
        var log: Log = Log.founded()
        log.apply(NewIssuer(name: "corp", issuer: "https://corp.example", audiences: ["a"]))
        let created: LogIndex = log.state.lastCommandIndex
        var change = ChangeIssuer(name: "corp")
        for names in [["a"], ["a", "b"]] {
            change.rules = names.map(Self.rule)
            #expect(log.apply(change).refusal == nil)
            #expect(log.state.issuers["corp"]?.narrowedVersion == created)
        }
        change.rules = ["b", "a"].map(Self.rule)
        #expect(log.apply(change).refusal == nil)
        #expect(log.state.issuers["corp"]?.narrowedVersion == log.state.lastCommandIndex)
        #expect(log.state.issuers["corp"]?.grant(for: ["sub": "b"])?.rules == ["b"])
        change.rules = ["a", "a"].map(Self.rule)
        #expect(log.apply(change).refusal == .invalid)
        #expect(try log.reloaded() == log.state)
    }
}
