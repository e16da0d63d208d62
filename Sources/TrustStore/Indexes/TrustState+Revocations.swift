import Raft

// The indexes of revocations other than those of single tokens, which `RevocationTable` orders itself.

extension BroadRevocationRecord {
    static let indexes: [TableIndex<Self>] = [
        byPlace, sessionsByEnd, formerCertificatesByEnd, logoutsByCutoff, ofCertificates, byRole, byGroup,
        ofAuthorities, StackedRevocations.coveredByTarget,
    ]
    /// A revocation's place is the index of its log entry and its position within that entry.
    static let byPlace = TableIndex<Self>("revocations by place") { IndexRank(RevocationPlace(index: $0.index)) }
    static let byRole = TableIndex<Self>("revocations by role") { $0.roleID.map(IndexRank.init(hashing:)) }
    static let byGroup = TableIndex<Self>("revocations by group") { $0.group.map { IndexRank(hashing: $0.id) } }
    static let sessionsByEnd = TableIndex<Self>("sessions by end") { record in
        if case .session(_, _, let until) = record.target { IndexRank(until) } else { nil }
    }
    static let formerCertificatesByEnd = TableIndex<Self>("former certificates by end") { record in
        if case .formerCertificate(_, let until) = record.target { IndexRank(until) } else { nil }
    }
    /// The revocations of subjects that an external issuer requested with a logout.
    static let logoutsByCutoff = TableIndex<Self>("logouts by cutoff") { record in
        guard SignOuts.issuer(of: record) != nil, let cutoff: Int64 = record.target.before else { return nil }
        return IndexRank(cutoff)
    }
    static let ofAuthorities = TableIndex<Self>("revoked CAs") { record in
        record.target.kind == .certificate ? record.authority.map(IndexRank.init(hashing:)) : nil
    }
    static let ofCertificates = TableIndex<Self>("revoked certificates") { record in
        switch record.target {
        case .certificate, .formerCertificate: IndexRank(record.createdAt, Int64(clamping: record.index.rawValue))
        default: nil
        }
    }
}

extension DescendantRevocationRecord {
    static let indexes: [TableIndex<Self>] = [byPlace, byGroup]
    static let byGroup = TableIndex<Self>("descendant revocations by group") {
        $0.group.map { IndexRank(hashing: $0.id) }
    }
    static let byPlace = TableIndex<Self>("descendant revocations by place") { IndexRank($0.place) }
}

extension IndexRank {
    init(_ place: RevocationPlace) { self.init(Int64(clamping: place.index.rawValue), Int64(place.ordinal)) }
}

extension TrustState {
    /// The revocations that follow `place` in the given direction, or all of them if it is nil. The sequence is lazy.
    package func broadRevocations(
        past place: RevocationPlace?, newestFirst: Bool
    ) -> AnySequence<BroadRevocationRecord> {
        records(BroadRevocationRecord.byPlace, past: place, newestFirst: newestFirst)
    }

    /// The revocations that follow `place` in the given direction, or all of them if it is nil. The sequence is lazy.
    package func descendantRevocations(
        past place: RevocationPlace?, newestFirst: Bool
    ) -> AnySequence<DescendantRevocationRecord> {
        records(DescendantRevocationRecord.byPlace, past: place, newestFirst: newestFirst)
    }

    /// The revocations and removals of certificates up to and including this second, newest first. The sequence is lazy.
    package func certificateRevocations(through time: Int64 = .max) -> AnySequence<BroadRevocationRecord> {
        records(BroadRevocationRecord.ofCertificates, isDescending: true) { $0.rank.major <= time }
    }

    /// The revocations of certificates that name their CA, in no particular order.
    package var authorityRevocations: AnySequence<BroadRevocationRecord> {
        records(BroadRevocationRecord.ofAuthorities)
    }

    /// - Parameter identity: The name and key of a CA.
    package func revocation(ofAuthority identity: String) -> BroadRevocationRecord? {
        records(BroadRevocationRecord.ofAuthorities, at: IndexRank(hashing: identity)).first {
            $0.authority == identity
        }
    }

    private func records<Record: TableRow>(
        _ index: TableIndex<Record>, past place: RevocationPlace?, newestFirst: Bool
    ) -> AnySequence<Record> where Record.Key == String {
        guard let place else { return records(index, isDescending: newestFirst) }
        let edge = IndexRank(place)
        return records(index, isDescending: newestFirst) { newestFirst ? $0.rank < edge : edge < $0.rank }
    }
}
