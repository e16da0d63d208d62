import HashTreeCollections
import Raft

/// The last issue times that a revocation of all tokens covers, in Unix seconds.
struct EverythingCutoffs: Sendable, Equatable, Record {
    var jwts: Int64 = 0
    /// Zero keeps all API keys. It is never later than `jwts`.
    var apiKeys: Int64 = 0

    func union(_ other: EverythingCutoffs) -> EverythingCutoffs {
        EverythingCutoffs(jwts: max(jwts, other.jwts), apiKeys: max(apiKeys, other.apiKeys))
    }

    func includes(_ other: EverythingCutoffs) -> Bool { union(other) == self }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("jwts", &jwts)
        visit("api_keys", &apiKeys)
    }
}

/// Several revocations of all tokens can be in effect: at most one permanent one, and those that can be undone.
///
/// Verification reads one record, which has the latest cutoffs of all of them. It belongs to the last revocation that
/// advanced a cutoff. The others are *covered*, and have keys of their own.
enum EverythingRevocations {
    /// Beyond this number of reversible revocations, the oldest one becomes permanent.
    static let reversibleCountMax: Int = 32
}

extension BroadRevocationRecord {
    /// Meaningful only for a revocation of all tokens.
    fileprivate var cutoffs: EverythingCutoffs {
        get {
            let before: Int64 = target.before ?? 0
            return EverythingCutoffs(jwts: before, apiKeys: apiKeysBefore ?? before)
        }
        set {
            target = .everything(before: newValue.jwts)
            apiKeysBefore = newValue.apiKeys < newValue.jwts ? newValue.apiKeys : nil
        }
    }

    /// The record without the cutoffs that it stores for other revocations.
    package var alone: BroadRevocationRecord {
        guard let ownCutoffs else { return self }
        var record: BroadRevocationRecord = self
        record.cutoffs = ownCutoffs
        record.ownCutoffs = nil
        return record
    }

    /// The revocation of all tokens with the cutoff for this kind of token. Nil if it keeps all tokens of that kind.
    package func applying(toAPIKey isAPIKey: Bool) -> BroadRevocationRecord? {
        guard isAPIKey, let before = apiKeysBefore else { return self }
        let keepsAllAPIKeys: Bool = before == 0
        guard !keepsAllAPIKeys else { return nil }
        var record: BroadRevocationRecord = self
        record.target = .everything(before: before)
        return record
    }
}

extension TrustState {
    /// The combined revocations of all tokens, with the cutoff that applies to this kind of token. Nil if there are
    /// none, or if they keep all API keys and the token is one.
    package func revocationOfEverything(forAPIKey isAPIKey: Bool) -> BroadRevocationRecord? {
        broadRevocations[RevocationTarget.nameOfEverything]?.applying(toAPIKey: isAPIKey)
    }

    /// Each revocation of all tokens with its own cutoffs, oldest first.
    package var revocationsOfEverything: [BroadRevocationRecord] {
        revocations(named: RevocationTarget.nameOfEverything).map(\.alone).sorted { $0.index < $1.index }
    }

    package var permanentRevocationOfEverything: BroadRevocationRecord? {
        revocationsOfEverything.first { !$0.isReversible }
    }
}

extension Step {
    /// Adds a revocation of all tokens. If an equivalent one is stored, this returns that one and stores nothing.
    mutating func revokeEverything(upTo cutoffs: EverythingCutoffs, reason: String?, isReversible: Bool)
        throws(CommandRefusal) -> CommandResult
    {
        var new: BroadRevocationRecord = newRevocation(of: .everything(before: 0), reason: reason)
        new.cutoffs = cutoffs
        new.isReversible = isReversible
        var records: [BroadRevocationRecord] = state.revocationsOfEverything
        if let earlier = records.first(where: { Self.makesUnnecessary($0, new) }) {
            return CommandResult(id: earlier.id, index: earlier.index)
        }

        // Tokens of the cluster's own imported key have no issue time. The key is therefore deleted, and its
        // replacement is newer than the revocation.
        let isCovered: Bool = state.revocationOfEverything(forAPIKey: false)?.cutoffs.includes(cutoffs) ?? false
        if !isCovered, let clusterKey = state.clusterImportedKey {
            remove(ImportedKeyRecord.self, clusterKey.id)
            new.hasRemovedClusterKey = isReversible
        }
        try checkRoom(forRevocationOf: new.target)
        records.append(new)
        store(revocationsOfEverything: Self.bounded(records))
        return done(new.id)
    }

    mutating func removeRevocationOfEverything(id: String) {
        store(revocationsOfEverything: state.revocationsOfEverything.filter { $0.id != id })
    }

    private static func makesUnnecessary(_ earlier: BroadRevocationRecord, _ new: BroadRevocationRecord) -> Bool {
        guard earlier.isReversible else { return earlier.cutoffs.includes(new.cutoffs) }
        let isRepetition: Bool = earlier.createdBy == new.createdBy && earlier.reason == new.reason
        return new.isReversible && isRepetition && earlier.cutoffs == new.cutoffs
    }

    /// Limits the number of reversible revocations, and merges the permanent ones into the newest of them.
    private static func bounded(_ all: [BroadRevocationRecord]) -> [BroadRevocationRecord] {
        var reversible: [BroadRevocationRecord] = all.filter(\.isReversible)
        var permanent: [BroadRevocationRecord] = all.filter { !$0.isReversible }
        if reversible.count > EverythingRevocations.reversibleCountMax { permanent.append(reversible.removeFirst()) }
        guard var merged = permanent.max(by: { $0.index < $1.index }) else { return reversible }
        merged.isReversible = false
        for record in permanent { merged.cutoffs = merged.cutoffs.union(record.cutoffs) }
        return (reversible + [merged]).sorted { $0.index < $1.index }
    }

    /// - Parameter records: All revocations with their own cutoffs, oldest first.
    private mutating func store(revocationsOfEverything records: [BroadRevocationRecord]) {
        var rows: [BroadRevocationRecord] = records
        for position in rows.indices { rows[position].isCovered = true }
        if let (position, combined) = Self.lastAdvance(in: rows) {
            rows[position].isCovered = false
            if rows[position].cutoffs != combined { rows[position].ownCutoffs = rows[position].cutoffs }
            rows[position].cutoffs = combined
        }
        for old in state.revocations(named: RevocationTarget.nameOfEverything) {
            if !rows.contains(where: { $0.key == old.key }) { remove(BroadRevocationRecord.self, old.key) }
        }
        for row in rows where state.broadRevocations[row.key] != row { putRow(ofEverything: row) }
    }

    /// The position of the last revocation that advanced a cutoff, and the cutoffs of all revocations together.
    private static func lastAdvance(in records: [BroadRevocationRecord]) -> (Int, EverythingCutoffs)? {
        guard var combined: EverythingCutoffs = records.first?.cutoffs else { return nil }
        var last: Int = 0
        for (position, record) in records.enumerated() where !combined.includes(record.cutoffs) {
            combined = combined.union(record.cutoffs)
            last = position
        }
        return (last, combined)
    }

    /// Members compare digests of all writes. Version 0.5.0 first writes the row without its cutoff for API keys.
    private mutating func putRow(ofEverything row: BroadRevocationRecord) {
        if row.apiKeysBefore != nil, !state.follows(.reversibleRevocations) {
            var first: BroadRevocationRecord = row
            first.apiKeysBefore = nil
            put(first)
        }
        put(row)
    }
}
