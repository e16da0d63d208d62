import JOSE

/// What `export` writes and `apply` reads: the cluster settings, and the resources that grant access.
struct TrustConfiguration: Sendable {
    static let formatVersion: Int64 = 1

    var settings = JSONObject()
    /// The line of each setting in the file.
    var settingLines: [String: Int] = [:]
    /// A kind that is absent has no section in the file, so `apply` does not manage it.
    var entries: [ResourceKind: [ConfigurationEntry]] = [:]

    subscript(kind: ResourceKind) -> [ConfigurationEntry] { entries[kind] ?? [] }
}
