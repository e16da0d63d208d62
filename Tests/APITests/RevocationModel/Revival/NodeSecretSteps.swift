import Crypto
import JOSE
import Notation

/// The secrets of Forest and Lotus nodes are imported, revoked, removed and imported again.
final class NodeSecretSteps: RevivalSteps {
    enum Step: CaseIterable {
        case importSecret, importRevokedSecret, remove, rotateDataKey
        case revokeSecret, revokeSubject, revokeToken
    }

    static let frequent: [Step] = [.importSecret, .importSecret, .importRevokedSecret, .remove]
    static let reversible: [Step] = [.remove]

    private let ledger: RevivalLedger
    private let nodes = (0..<4).map { Node($0) }
    /// The ID of each secret that is stored now.
    private var ids: [Int: String] = [:]

    init(_ ledger: RevivalLedger) {
        self.ledger = ledger
        for (number, node) in nodes.enumerated() {
            for token in [node.adminToken, node.readToken] {
                ledger.add(.token(token), as: "token", of: "node\(number)")
            }
        }
    }

    func take(_ step: Step) async throws -> Bool {
        switch step {
        case .importSecret:
            guard let node = ledger.pick(Array(nodes.indices)) else { return false }
            return try await importSecret(of: node)
        case .importRevokedSecret:
            let owners = ledger.entries.filter { ledger.ended.contains($0.name) }.map(\.owner)
            guard let node = ledger.pick(nodes.indices.filter { owners.contains("node\($0)") }) else { return false }
            _ = try await importSecret(of: node)
            return true
        case .rotateDataKey:
            return try await ledger.succeeds("POST", "/1.0/cluster/data-key")
        case .remove:
            guard let node = ledger.pick(ids.keys.sorted()), let id = ids.removeValue(forKey: node) else {
                return false
            }
            return try await ledger.succeeds("DELETE", "/1.0/keys/\(id)?force=true")
        case .revokeSecret, .revokeSubject:
            guard let node = ledger.pick(ids.keys.sorted()), let id = ids[node] else { return false }
            let body: JSON = step == .revokeSecret ? ["key_id": .string(id)] : ["subject": .string("imported:\(id)")]
            guard try await ledger.succeeds("POST", "/1.0/revocations", body) else { return false }
            ledger.end(allOf: "node\(node)")
            return true
        case .revokeToken:
            return try await ledger.revokeWorkingToken()
        }
    }

    private func importSecret(of node: Int) async throws -> Bool {
        guard let kind = ledger.pick(["lotus", "forest", "jwk"]) else { return false }
        let jwk: JSON = ["kind": "jwk", "jwk": ["kty": "oct", "k": .string(Base64URL.encode(nodes[node].secret))]]
        let secret = kind == "jwk" ? jwk : nodes[node].importing(kind, name: ledger.caller.pick(ledger.caller.pool))
        // Before feature level 9, a secret cannot be imported without this access.
        let body = MockTokenIssuer.merged(secret.objectValue ?? [:], ["admin": true])
        guard let id = try await ledger.caller.send("POST", "/1.0/keys/import", body)?["id"]?.stringValue else {
            return false
        }
        ids[node] = id
        return true
    }
}
