import HashTreeCollections
import Raft

/// Several revocations of one subject or certificate can be in effect, and each can be undone separately.
///
/// The one with the latest cutoff is stored under the target's key, so verification needs one lookup. The others are
/// *covered*, and have keys of their own.
enum StackedRevocations {
    /// Beyond this number, an author's narrowest revocation of a target is absorbed by the next one.
    static let countPerAuthorMax: Int = 16

    static let coveredByTarget = TableIndex<BroadRevocationRecord>("covered revocations by target") {
        $0.isCovered ? IndexRank(hashing: $0.target.name) : nil
    }

    /// The covered revocations of a target, with the earliest cutoff first.
    static func covered(_ name: String, in state: TrustState) -> [BroadRevocationRecord] {
        state.records(coveredByTarget, at: IndexRank(hashing: name))
            .filter { $0.target.name == name }
            .sorted { ($0.target.before ?? 0, $0.index) < ($1.target.before ?? 0, $1.index) }
    }

    static func applies(to target: RevocationTarget, in state: TrustState) -> Bool {
        switch target.kind {
        case .subject: state.follows(.stackedRevocations)
        case .certificate: state.follows(.reversibleRevocations)
        case .key, .everything, .issuer, .session, .formerCertificate, .formerAuthority: false
        }
    }
}

extension TrustState {
    /// All revocations of the target with this name. The one that covers the others comes last.
    package func revocations(named name: String) -> [BroadRevocationRecord] {
        guard let widest: BroadRevocationRecord = broadRevocations[name] else { return [] }
        return StackedRevocations.covered(name, in: self) + [widest]
    }
}

extension BroadRevocationRecord {
    /// Whether the same author has made this revocation a second time.
    fileprivate func repeats(_ earlier: BroadRevocationRecord) -> Bool {
        createdBy == earlier.createdBy && target == earlier.target && reason == earlier.reason
            && group?.id == earlier.group?.id && authority == earlier.authority
    }

    /// Returns this record with a note that it also stands for a revocation which it covers.
    fileprivate func absorbing(_ other: BroadRevocationRecord, in state: TrustState) -> BroadRevocationRecord {
        guard state.follows(.reversibleRevocations), target.canAlwaysBeWithdrawn else { return self }
        var record: BroadRevocationRecord = self
        record.absorbedCutoff = max(absorbedCutoff ?? 0, other.target.before ?? 0)
        record.authority = authority ?? other.authority
        // The group of an owner's revocation makes it cover the owner's certificates.
        if target.kind == .subject { record.group = group ?? other.group }
        return record
    }
}

extension Step {
    /// Adds a further revocation of a target. Returns nil if it does not stack, and the caller must merge it.
    ///
    /// If the author has already made an identical revocation, this returns that one and stores nothing.
    mutating func stackRevocation(_ new: BroadRevocationRecord) -> CommandResult? {
        guard StackedRevocations.applies(to: new.target, in: state) else { return nil }
        let narrowestFirst: [BroadRevocationRecord] = state.revocations(named: new.target.name)
        guard let widest: BroadRevocationRecord = narrowestFirst.last else { return nil }
        // A full table must not prevent a revocation that can replace the previous one.
        guard state.broadRevocations.count < state.broadRevocationsMax else { return nil }
        // Users sign out daily, so their logouts share one record.
        let areBothLogouts: Bool = SignOuts.issuer(of: widest) != nil && SignOuts.issuer(of: new) != nil
        guard !areBothLogouts else { return nil }

        if let duplicate = narrowestFirst.first(where: new.repeats) {
            return CommandResult(id: duplicate.id, index: duplicate.index)
        }
        let bySameAuthor: [BroadRevocationRecord] = narrowestFirst.filter { $0.createdBy == new.createdBy }
        if bySameAuthor.count >= StackedRevocations.countPerAuthorMax {
            remove(BroadRevocationRecord.self, bySameAuthor[0].key)
            putIfChanged(bySameAuthor[1].absorbing(bySameAuthor[0], in: state))
        }
        addToStack(new)
        return done(new.id)
    }

    /// Stores a revocation that does not stack. Of two revocations of the same target, the wider one remains.
    mutating func mergeRevocation(_ new: BroadRevocationRecord) throws(CommandRefusal) -> CommandResult {
        guard let earlier: BroadRevocationRecord = state.broadRevocations[new.target.name] else {
            try putRevocation(new)
            return done(new.id)
        }
        guard earlier.target.includes(new.target) else {
            put(new.absorbing(earlier, in: state))
            return done(new.id)
        }
        if !new.repeats(earlier) { putIfChanged(earlier.absorbing(new, in: state)) }
        return CommandResult(id: earlier.id, index: earlier.index)
    }

    /// Stores a revocation beside any others of its target.
    mutating func addToStack(_ record: BroadRevocationRecord) {
        var new: BroadRevocationRecord = record
        new.isCovered = false
        if var widest: BroadRevocationRecord = state.broadRevocations[new.target.name] {
            if widest.target.includes(new.target) {
                new.isCovered = true
            } else {
                widest.isCovered = true
                put(widest)
            }
        }
        put(new)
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

    private mutating func putIfChanged(_ record: BroadRevocationRecord) {
        if state.broadRevocations[record.key] != record { put(record) }
    }
}
