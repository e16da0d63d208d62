internal import Crypto
internal import HashTreeCollections
internal import Notation
internal import Raft
internal import TrustStore

/// Identifies an issuer's key in tokens derived from a token that the key signed. The name is valid until the issuer
/// removes the key, the issuer is removed, or the access that it granted is reduced.
///
/// Its text is `ISSUER:VERSION:HASH`, or `ISSUER:VERSION:HASH:RULE=VERSION,...` if it depends only on those rules.
struct IssuerKeyName: Sendable, Equatable {
    private struct Rule: Sendable, Equatable {
        let name: String
        let version: UInt64
    }

    let issuer: String
    /// With `rules`, the version of the issuer's settings. Otherwise, its `narrowedVersion`.
    private var version: LogIndex
    private let hash: String
    private var rules: [Rule] = []

    /// The name depends on all rules of the issuer.
    init(_ key: IssuerKey, of issuer: IssuerRecord) {
        self.issuer = issuer.name
        version = issuer.narrowedVersion
        hash = Self.hash(of: key)
    }

    /// Returns nil if the string identifies another kind of key.
    init?(_ text: String) {
        let parts = text.split(separator: ":", omittingEmptySubsequences: false)
        guard (3...4).contains(parts.count), let version = UInt64(parts[1]) else { return nil }
        issuer = String(parts[0])
        self.version = LogIndex(version)
        hash = String(parts[2])
        for rule in parts.dropFirst(3).flatMap({ $0.split(separator: ",", omittingEmptySubsequences: false) }) {
            let pair: [Substring] = rule.split(separator: "=")
            guard pair.count == 2, let version = UInt64(pair[1]) else { return nil }
            rules.append(Rule(name: String(pair[0]), version: version))
        }
    }

    /// - Parameter names: At least one.
    func depending(onRules names: [String], of record: IssuerRecord) -> IssuerKeyName {
        var name: IssuerKeyName = self
        name.version = record.versions.settings
        name.rules = names.map { Rule(name: $0, version: record.versions.version(ofRule: $0).rawValue) }
        return name
    }

    /// Empty if it depends on all rules.
    var ruleNames: [String] { rules.map(\.name) }

    var text: String {
        let key: String = "\(issuer):\(version.rawValue):\(hash)"
        return rules.isEmpty ? key : key + ":" + rules.map { "\($0.name)=\($0.version)" }.joined(separator: ",")
    }

    func isInForce(in state: TrustState) -> Bool {
        guard let record: IssuerRecord = state.issuers[issuer] else { return false }
        let currentVersion: LogIndex = rules.isEmpty ? record.narrowedVersion : record.versions.settings
        let hasRules: Bool = rules.allSatisfy { rule in
            record.rules.contains { $0.name == rule.name }
                && record.versions.version(ofRule: rule.name).rawValue == rule.version
        }
        return version == currentVersion && hasRules && record.keys.contains { Self.hash(of: $0) == hash }
    }

    private static func hash(of key: IssuerKey) -> String { Base64URL.encode(SHA256.hash(key.publicKey)) }
}
