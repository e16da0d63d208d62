import Bodies
import JOSE

/// What a cluster has now, with the other facts that `export` and `apply` need about it.
struct ClusterConfiguration: Sendable {
    var configuration = TrustConfiguration()
    var caller = CallerAccess()
    /// The algorithms of the active signing keys.
    var signingAlgorithms: Set<String> = []
    /// The URLs of the members.
    var memberURLs: Set<String> = []
    /// The names of the trusted CAs whose CRL was imported by hand.
    var authoritiesWithImportedCRL: [String] = []

    /// The configuration without the settings that only a later version can read. The `issuer` setting is also omitted
    /// if it is a member's URL, because it then identifies this cluster and must not be applied to another.
    var exported: TrustConfiguration {
        var result: TrustConfiguration = configuration
        result.settings = KnownConfiguration.settings(among: result.settings)
        if memberURLs.contains(result.settings["issuer"]?.stringValue ?? "") { result.settings["issuer"] = nil }
        return result
    }

    /// The settings and entries that `exported` omits because only a later version can read them.
    var labelsOfLaterVersion: [String] {
        let readable = KnownConfiguration.settings(among: configuration.settings)
        let settings: [String] = configuration.settings.names.filter { readable[$0] == nil }
        let entries: [ConfigurationEntry] = ResourceKind.allCases.flatMap { configuration[$0] }
        return settings.map { "setting \"\(Table.printable($0))\"" }
            + entries.filter { $0.unmanagedReason == .ofLaterVersion }.map(\.label)
    }

    /// Converts a resource of the API.
    static func entry(_ kind: ResourceKind, _ resource: JSON, now: Int64) -> ConfigurationEntry {
        var object: JSONObject = resource.objectValue ?? JSONObject()
        // In the file, `keys` has only the keys that an administrator supplied. The API calls those `static_keys`.
        if kind == .issuers { object["keys"] = resource["static_keys"] }
        var entry = ConfigurationEntry(kind, .object(object))
        entry.formerFingerprints = resource["former_fingerprints"]?.texts ?? []
        entry.roleName = resource["role"]?.stringValue
        entry.storedRules = resource["rules"]?.arrayValue ?? []
        entry.unmanagedReason = unmanagedReason(of: entry, resource, now: now)
        return entry
    }

    private static func unmanagedReason(of entry: ConfigurationEntry, _ resource: JSON, now: Int64) -> UnmanagedReason?
    {
        if resource["type"] == "server" { return .ofMember }
        if resource["revoked"] == true { return .revoked }
        if resource["renewable"] == true { return .renewable }
        if entry.kind == .certificates || entry.kind == .clients {
            // `role` is set only while the role exists, but `role_id` stays after its removal.
            if resource["role"]?.stringValue != nil { return .ofRole }
            if resource["role_id"]?.stringValue != nil { return .ofRemovedRole }
        }
        if let validity = entry.validity, validity.until < now { return .expired }
        return KnownConfiguration.includes(entry) ? nil : .ofLaterVersion
    }
}

extension ClusterConfiguration {
    init(reading remote: Remote, now: Int64) async throws(CommandFailure) {
        configuration.settings =
            try await remote.get(ConfigCommand.path + "?consistency=linearizable").objectValue ?? JSONObject()
        caller = CallerAccess(try await remote.server().authSources?.json ?? .null)
        for kind in ResourceKind.allCases {
            let resources: [JSON] = try await Self.list(kind, from: remote).arrayValue ?? []
            configuration.entries[kind] = resources.map { Self.entry(kind, $0, now: now) }
            if kind == .authorities {
                let sharingURL: [JSON] = resources.filter { $0["crl_url"] != .null }.flatMap {
                    $0["siblings"]?.arrayValue ?? []
                }
                let withImportedCRL = resources.filter {
                    $0["crl"] != .null && $0["crl_url"] == .null && !sharingURL.contains($0["fingerprint"] ?? .null)
                }
                authoritiesWithImportedCRL = withImportedCRL.compactMap { $0["name"]?.stringValue }
            }
        }
        let keys: [Body<KeyFields>] = try await remote.getAll("/1.0/keys", of: KeyFields.self)
        signingAlgorithms = Set(keys.filter { $0.state == "active" }.map(\.algorithm))
        memberURLs = Set(try await remote.getAll("/1.0/cluster/members?recursion=1", of: MemberFields.self).map(\.url))
    }

    private static func list(_ kind: ResourceKind, from remote: Remote) async throws(CommandFailure) -> JSON {
        switch kind {
        case .roles: try await remote.list(kind.path, id: "name")
        case .clients: try await remote.list(kind.path, id: "client_id")
        case .issuers: try await remote.get(kind.path)
        case .authorities, .certificates: try await remote.get(kind.path + "?recursion=1")
        }
    }
}
