import JOSE
import TrustStore

/// Decides whether a change can make a principal an administrator that was not one before.
enum AdminGrant {
    /// The fields of an issuer that decide which tokens reach its rules.
    private static let issuerTrustFields: [String] = [
        "keys", "keys_url", "discovery_url", "ca", "audience_claim", "subject_claim", "client_id",
    ]

    /// Whether the change can grant administrator access. For a resource that already grants it, this is true if more
    /// callers or tokens could obtain it.
    ///
    /// - Parameter old: Nil if the resource is created.
    static func isMade(changing old: ConfigurationEntry?, to new: ConfigurationEntry) -> Bool {
        guard isAdministrative(new) else { return false }
        guard let old, isAdministrative(old) else { return true }
        switch new.kind {
        case .roles, .certificates: return false
        // A less strict policy admits clients of a CA that were rejected while its CRL was overdue.
        case .authorities: return policy(of: old).isStricter(than: policy(of: new))
        case .clients:
            let audiences: [String] = old.texts("audiences")
            return !audiences.contains(Audiences.any) && !Set(new.texts("audiences")).isSubset(of: audiences)
        case .issuers: return issuerAdmitsMore(changing: old, to: new)
        }
    }

    private static func policy(of entry: ConfigurationEntry) -> OverduePolicy {
        entry.values["crl_overdue"]?.stringValue.flatMap(OverduePolicy.init) ?? .refuse
    }

    private static func issuerAdmitsMore(changing old: ConfigurationEntry, to new: ConfigurationEntry) -> Bool {
        let changesTrust = issuerTrustFields.contains { old.values[$0] != new.values[$0] }
        let addsAudience = !Set(new.texts("audiences")).isSubset(of: old.texts("audiences"))
        if changesTrust || addsAudience { return true }
        return new.rules.contains { isAdministrative(rule: $0) && appliesToMore($0, old.rules, new.rules) }
    }

    private static func isAdministrative(_ entry: ConfigurationEntry) -> Bool {
        switch entry.kind {
        case .roles: false
        case .clients: entry.texts("scopes").contains("admin")
        case .certificates, .authorities: certificateAccess(of: entry) == .administrator
        case .issuers: entry.rules.contains(where: isAdministrative(rule:))
        }
    }

    private static func certificateAccess(of entry: ConfigurationEntry) -> CertificateAccess? {
        guard let type = entry.values["type"]?.stringValue.flatMap(TrustedCertificateType.init) else { return nil }
        return CertificateAccess(type: type, isRestricted: entry.values["restricted"] != false)
    }

    private static func isAdministrative(rule: JSON) -> Bool {
        rule["scopes"]?.texts.contains("admin") == true && !limitsProjects(rule)
    }

    private static func limitsProjects(_ rule: JSON) -> Bool { rule["projects"]?.texts.isEmpty == false }

    /// Whether an admin rule of the new list can apply to tokens to which it did not apply before.
    ///
    /// A token whose first matching rule has projects is not an administrator. An unchanged rule can therefore apply to
    /// more tokens if the rules before it changed, up to the last one that has projects.
    private static func appliesToMore(_ rule: JSON, _ old: [JSON], _ new: [JSON]) -> Bool {
        guard let position = old.firstIndex(of: rule) else { return true }
        guard let lastLimiting = old[..<position].lastIndex(where: limitsProjects) else { return false }
        return !new.starts(with: old[...lastLimiting])
    }
}
