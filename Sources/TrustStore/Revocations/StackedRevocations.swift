import HashTreeCollections
import Raft

/// Several revocations of one subject can be in effect, and each can be undone separately.
///
/// The one with the latest cutoff is stored under the subject's key, so verification needs one lookup. The others are
/// *covered*, and have keys of their own.
enum StackedRevocations {
    /// Beyond this number, an author's new revocation of a subject replaces that author's narrowest one.
    static let countPerAuthorMax: Int = 16

    static let coveredBySubject = TableIndex<BroadRevocationRecord>("covered revocations by subject") {
        $0.isCovered ? IndexRank(hashing: $0.target.name) : nil
    }

    /// The covered revocations of a target, with the earliest cutoff first.
    static func covered(_ name: String, in state: TrustState) -> [BroadRevocationRecord] {
        state.records(coveredBySubject, at: IndexRank(hashing: name))
            .filter { $0.target.name == name }
            .sorted { ($0.target.before ?? 0, $0.index) < ($1.target.before ?? 0, $1.index) }
    }

    static func applies(to target: RevocationTarget, in state: TrustState) -> Bool {
        target.kind == .subject && state.supports(.stackedRevocations)
    }
}

extension Step {
    /// Adds a further revocation of a subject. Returns nil if it does not stack, and the caller must store it.
    ///
    /// If the author has already made an identical revocation, this returns that one and stores nothing.
    mutating func stackRevocation(of target: RevocationTarget, reason: String?) -> CommandResult? {
        guard StackedRevocations.applies(to: target, in: state) else { return nil }
        guard var widest: BroadRevocationRecord = state.broadRevocations[target.name] else { return nil }
        // A full table must not prevent a revocation that can replace the previous one.
        guard state.broadRevocations.count < StateLimits.broadRevocationsMax else { return nil }

        var new = BroadRevocationRecord(
            target: target, reason: reason, createdAt: now, createdBy: author, index: index, roleID: roleID)
        // Users sign out daily, and only their latest logout matters.
        let areBothLogouts: Bool = SignOuts.issuer(of: widest) != nil && SignOuts.issuer(of: new) != nil
        guard !areBothLogouts else { return nil }

        let narrowestFirst: [BroadRevocationRecord] = StackedRevocations.covered(target.name, in: state) + [widest]
        let bySameAuthor: [BroadRevocationRecord] = narrowestFirst.filter { $0.createdBy == new.createdBy }
        if let duplicate = bySameAuthor.first(where: { $0.target == target && $0.reason == reason }) {
            return CommandResult(id: duplicate.id, index: duplicate.index)
        }
        if bySameAuthor.count >= StackedRevocations.countPerAuthorMax {
            remove(BroadRevocationRecord.self, bySameAuthor[0].key)
        }

        if widest.target.includes(target) {
            new.isCovered = true
        } else {
            widest.isCovered = true
            put(widest)
        }
        put(new)
        return done(new.id)
    }

    /// Removes one revocation. The widest one that it covered takes its place.
    mutating func removeRevocation(_ record: BroadRevocationRecord) {
        remove(BroadRevocationRecord.self, record.key)
        guard !record.isCovered, var next = StackedRevocations.covered(record.target.name, in: state).last else {
            return
        }
        remove(BroadRevocationRecord.self, next.key)
        next.isCovered = false
        put(next)
    }
}
