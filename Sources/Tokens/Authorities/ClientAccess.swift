internal import Notation
package import TrustStore

/// What a trusted CA certificate grants to its clients.
package struct ClientAccess: Sendable, Equatable, CustomStringConvertible {
    let level: CertificateAccess
    private let limit: ProjectLimit

    package init(type: TrustedCertificateType, isRestricted: Bool, projects: [String]) {
        level = CertificateAccess(type: type, isRestricted: isRestricted)
        // A restriction has no effect on a client that can only read metrics.
        limit = ProjectLimit(isRestricted: level == .restricted, projects: projects)
    }

    package init(of record: AuthorityRecord) {
        self.init(type: record.type, isRestricted: record.isRestricted, projects: record.projects)
    }

    private var projects: Set<String> { Set(limit.projects ?? []) }

    func includes(_ other: ClientAccess) -> Bool {
        level == .administrator || (level == other.level && !limit.allowsLess(than: other.limit))
    }

    package static func == (left: ClientAccess, right: ClientAccess) -> Bool {
        left.includes(right) && right.includes(left)
    }

    /// A noun phrase.
    package var description: String {
        switch level {
        case .administrator: return "administrator access"
        case .metrics: return "access to metrics only"
        case .restricted where projects.isEmpty: return "restricted access without projects"
        case .restricted:
            let names: String = projects.sorted().map { "\"\(PrintableText.of($0))\"" }.joined(separator: ", ")
            return "restricted access to the \(projects.count == 1 ? "project" : "projects") \(names)"
        }
    }
}
