internal import Notation
internal import TrustStore

/// What a trusted CA certificate grants to its clients.
struct ClientAccess: Sendable, Equatable, CustomStringConvertible {
    private let level: CertificateAccess
    private let limit: ProjectLimit

    init(of record: AuthorityRecord) {
        level = record.access
        // A restriction has no effect on a client that can only read metrics.
        limit = ProjectLimit(isRestricted: level == .restricted, projects: record.projects)
    }

    private var projects: Set<String> { Set(limit.projects ?? []) }

    func includes(_ other: ClientAccess) -> Bool {
        level == .administrator || (level == other.level && !limit.allowsLess(than: other.limit))
    }

    static func == (left: ClientAccess, right: ClientAccess) -> Bool { left.includes(right) && right.includes(left) }

    /// A noun phrase.
    var description: String {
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
