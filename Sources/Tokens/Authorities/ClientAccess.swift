internal import Notation
internal import TrustStore

/// What a trusted CA certificate grants to its clients.
struct ClientAccess: Sendable, Equatable, CustomStringConvertible {
    private let level: CertificateAccess
    /// Empty unless the clients are restricted, because projects have no effect otherwise.
    private let projects: Set<String>

    init(of record: AuthorityRecord) {
        level = record.access
        projects = level == .restricted ? Set(record.projects) : []
    }

    func includes(_ other: ClientAccess) -> Bool {
        level == .administrator || (level == other.level && projects.isSuperset(of: other.projects))
    }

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
