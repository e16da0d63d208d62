import Crypto
import JOSE

/// Orders the removals of a CA's certificates, so that the one with the current CRL is removed last.
///
/// Below feature level 7, a CRL cannot move to another certificate, and a member refuses a removal that would lose it.
enum AuthorityRemovalOrder {
    /// Certificates with different restrictions keep their order, which decides whether clients gain access meanwhile.
    private struct Group: Hashable {
        let issuer: String
        let type: String
        let isRestricted: Bool
        let projects: [String]

        init?(_ entry: ConfigurationEntry) {
            guard entry.kind == .authorities, let certificate = try? Certificate(pem: entry.text("certificate")) else {
                return nil
            }
            issuer = certificate.issuerIdentity
            type = entry.text("type")
            isRestricted = entry.values["restricted"] == true
            projects = entry.texts("projects")
        }
    }

    /// Entries change places only with other certificates of their CA.
    static func sorted(_ entries: [ConfigurationEntry]) -> [ConfigurationEntry] {
        var result: [ConfigurationEntry] = entries
        for (group, positions) in Dictionary(grouping: entries.indices, by: { Group(entries[$0]) }) where group != nil {
            let ordered: [Int] = positions.sorted { !entries[$0].hasCurrentList && entries[$1].hasCurrentList }
            for (target, source) in zip(positions, ordered) { result[target] = entries[source] }
        }
        return result
    }
}
