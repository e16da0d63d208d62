import Crypto
import EventLoop
import HTTP
import JOSE
import Notation
import TrustStore

/// Finds the resource that a command with `--if-not-exists` would create again.
struct ExistingResources {
    let remote: Remote

    func client(named name: String) async throws(CommandFailure) -> JSON? {
        try await remote.list(ClientCommand.path, id: "client_id").arrayValue?.first { $0["name"]?.stringValue == name }
    }

    func issuer(named name: String) async throws(CommandFailure) -> JSON? {
        try await all(IssuerCommand.path).first { $0["name"]?.stringValue == name }
    }

    /// A rule is identified by its name. Without a name, it is identified by its claims, scopes and projects.
    func rule(_ wanted: JSONObject, of issuer: String) async throws(CommandFailure) -> JSON? {
        try await remote.get(IssuerCommand.target(issuer))["rules"]?.arrayValue?.first { rule in
            if let name = wanted["name"] { return rule["name"] == name }
            return Self.claims(rule["match"]) == Self.claims(wanted["match"])
                && ["scopes", "projects"].allSatisfy { Self.set(rule[$0]) == Self.set(wanted[$0]) }
        }
    }

    /// - Parameter collection: `certificates` or `authorities`.
    func entry(in collection: String, pem: String?) async throws(CommandFailure) -> JSON? {
        guard let fingerprint = pem.flatMap({ try? Certificate(pem: $0) })?.fingerprint else { return nil }
        let filter = collection == "certificates" ? "&filter=fingerprint%20eq%20\(fingerprint)" : ""
        return try await all("/1.0/\(collection)?recursion=1\(filter)").first {
            $0["fingerprint"]?.stringValue == fingerprint
        }
    }

    /// Expired and revoked certificates do not count, so that the command replaces them.
    func certificate(named name: String) async throws(CommandFailure) -> JSON? {
        try await TrustArgument.candidates(named: name, remote).first { entry in
            guard entry["name"]?.stringValue == name, entry["type"] != "server", entry["revoked"] != true else {
                return false
            }
            let certificate = entry["certificate"]?.stringValue.flatMap { try? Certificate(pem: $0) }
            return certificate.map { $0.notAfterAt > WallClock.nowSeconds() } ?? true
        }
    }

    /// Members before 0.3.0 ignore the filter and return all tokens, so the caller must check the result.
    func tokens(withNameOrID text: String) async throws(CommandFailure) -> [JSON] {
        guard (1...StateLimits.textBytesMax).contains(text.utf8.count) else { return [] }
        return try await remote.list("/1.0/tokens?resolve=true&name_or_id=\(PercentEncoding.encode(text))").arrayValue
            ?? []
    }

    /// Expired and revoked tokens do not count, so that the command replaces them.
    func token(named name: String) async throws(CommandFailure) -> JSON? {
        try await tokens(withNameOrID: name).first { token in
            let expiresAt = token["expires_at"]?.stringValue.flatMap { RFC3339.seconds($0) } ?? 0
            return token["name"]?.stringValue == name && token["revoked"] != true && expiresAt > WallClock.nowSeconds()
        }
    }

    func signingKey(algorithm: String) async throws(CommandFailure) -> JSON? {
        try await all("/1.0/keys").last {
            $0["algorithm"]?.stringValue?.lowercased() == algorithm.lowercased()
                && ($0["state"] == "active" || $0["state"] == "pending")
        }
    }

    func member(named name: String) async throws(CommandFailure) -> JSON? {
        try await all("/1.0/cluster/members?recursion=1").first { $0["server_name"]?.stringValue == name }
    }

    /// A join token or an enrollment token that can still be used. The result does not contain its secret.
    func unusedToken(for name: String, nameIn storedName: (JSON) -> JSON?) async throws(CommandFailure) -> JSON? {
        let operations = try await remote.get("/1.0/operations?recursion=1")["running"]?.arrayValue ?? []
        guard
            let found = operations.compactMap({ $0["metadata"] }).first(where: { storedName($0)?.stringValue == name })
        else { return nil }
        return ["name": .string(name), "expires_at": found["expiresAt"] ?? .null]
    }

    private func all(_ target: String) async throws(CommandFailure) -> [JSON] {
        try await remote.get(target).arrayValue ?? []
    }

    private static func set(_ list: JSON?) -> Set<String> { Set(list?.arrayValue?.compactMap(\.stringValue) ?? []) }

    private static func claims(_ match: JSON?) -> [String: Set<String>] {
        (match?.objectValue?.members ?? []).reduce(into: [:]) { $0[$1.name] = set($1.value) }
    }
}
