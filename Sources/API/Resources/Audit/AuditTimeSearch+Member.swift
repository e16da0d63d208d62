import Cluster
import HashTreeCollections
import Raft
import TrustStore

extension AuditTimeSearch {
    /// Setting the time back also revokes all tokens, and only a later revocation of all tokens can replace that record.
    init(_ query: AuditQuery, in state: TrustState) {
        let revocation: BroadRevocationRecord? = state.broadRevocations[RevocationTarget.nameOfEverything]
        self.init(since: query.since, until: query.until, orderedAfter: revocation?.index ?? .zero)
    }

    /// Returns the first entry from `first` towards `last` that must be read, by probing this member's audit log.
    mutating func skip(from first: LogIndex, to last: LogIndex, on member: Member) async throws -> LogIndex {
        try await skip(from: first, to: last) { (index) async throws -> Probe? in
            guard let record: AuditRecord = try await member.auditRecord(at: index) else { return nil }
            return Probe(term: record.entry.term, seconds: AuditItem(record).seconds)
        }
    }
}
