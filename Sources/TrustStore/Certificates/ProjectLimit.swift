/// The projects that a trust store entry, or the clients of a trusted CA, may use.
///
/// Every rule that asks whether their access was narrowed uses this. The log replays the result, so it must not change.
package struct ProjectLimit: Sendable {
    /// Nil means that there is no restriction.
    package let projects: [String]?

    /// Projects have no effect without a restriction.
    package init(isRestricted: Bool, projects: [String]) { self.projects = isRestricted ? projects : nil }

    /// Whether `other` allows something that this limit does not.
    package func allowsLess(than other: ProjectLimit) -> Bool {
        guard let projects else { return false }
        return other.projects.map(projects.lacksAny) ?? true
    }

    /// Repeats the restrictive part of a change that was made to another copy of the record.
    ///
    /// - Returns: The projects that remain of these. Nil if the change removes none of them.
    package func narrowed(from old: ProjectLimit, to new: ProjectLimit) -> [String]? {
        guard new.allowsLess(than: old), let allowed: [String] = new.projects else { return nil }
        guard let projects else { return allowed }
        let remaining: [String] = projects.filter { allowed.contains($0) || !old.allows($0) }
        return remaining == projects ? nil : remaining
    }

    private func allows(_ project: String) -> Bool { projects?.contains(project) ?? true }
}

extension TrustedCertificateRecord {
    package var projectLimit: ProjectLimit { ProjectLimit(isRestricted: isRestricted, projects: projects) }
}

extension AuthorityRecord {
    package var projectLimit: ProjectLimit { ProjectLimit(isRestricted: isRestricted, projects: projects) }
}
