import EventLoop
import HashTreeCollections
import Raft
import Tokens
import TrustStore

extension Rebuilding {
    /// Two edits of one record can overwrite each other, so a comparison is repeated.
    private static let passesMax: Int = 4

    func missing(_ comparison: RevocationComparison) -> [MissingRevocation] {
        // An entry's time is never earlier than that of the previous entry.
        comparison.missing(in: state, now: max(WallClock.nowSeconds(), state.appliedAtMilliseconds / 1_000))
    }

    /// Applies the remedies of a comparison, and returns the texts of those that took effect.
    @discardableResult mutating func repeatRevocations(
        of comparison: RevocationComparison, where isWanted: (MissingRevocation) -> Bool = { _ in true }
    ) -> [String] {
        // A revocation can need the feature level at which it was made.
        let level: Int64 = comparison.after.featureLevel
        if state.featureLevel < level, level > TrustState.featureLevelMin { _ = attempt(RaiseFeatureLevel(level)) }
        let first: [MissingRevocation] = missing(comparison).filter { $0.hasRemedy && isWanted($0) }
        var remaining: [MissingRevocation] = first
        for _ in 0..<Self.passesMax where !remaining.isEmpty {
            let tried: [String] = remaining.map(\.text)
            remedy(remaining)
            remaining = missing(comparison).filter { $0.hasRemedy && isWanted($0) }
            if remaining.map(\.text) == tried { break }
        }
        let failed = Set(remaining.map(\.text))
        return first.map(\.text).filter { !failed.contains($0) }
    }

    /// Adds the changes that put these revocations into effect. Compare again afterwards, because the state can reject some.
    mutating func remedy(_ missing: [MissingRevocation]) {
        var tokens: [(token: RevokeTokens.Token, reason: String?)] = []
        // The view is needed only for its parsed certificates, to which no remedy adds.
        lazy var keys: KeyRing = KeyRing.of(state, unseal: { _ in nil }, unsealImported: { _ in nil })
        for revocation in missing {
            switch revocation.remedy {
            case .token(let token, let reason):
                tokens.append((token, reason))
            case .changes(let changes, let trace):
                attempt(changes, trace: trace)
            case .certificateRemoval(let fingerprint):
                guard let record = state.certificates[fingerprint] else { continue }
                attempt(TokenView(state: state, keys: keys).removal(of: record, expecting: nil))
            case .authorityRemoval(let fingerprint):
                removeAuthority(fingerprint)
            case .revocationList(let list):
                store(list)
            case .manual, .impossible:
                break
            }
        }
        revoke(tokens)
    }

    private mutating func attempt(_ changes: [any Change], trace: IssuanceTrace? = nil) {
        for change in changes { _ = attempt(change.withSubject(in: state), trace: trace) }
    }

    private mutating func revoke(_ tokens: [(token: RevokeTokens.Token, reason: String?)]) {
        let groups: [String?: [(token: RevokeTokens.Token, reason: String?)]] = Dictionary(
            grouping: tokens, by: \.reason)
        for (reason, group) in groups.sorted(by: { $0.key ?? "" < $1.key ?? "" }) {
            for start in stride(from: 0, to: group.count, by: RevokeTokens.countMax) {
                let batch = RevokeTokens(group[start...].prefix(RevokeTokens.countMax).map(\.token), reason: reason)
                // The subjects for the audit log may not fit into the entry.
                if attempt(batch.withSubject(in: state)) != nil { _ = attempt(batch) }
            }
        }
    }

    private mutating func removeAuthority(_ fingerprint: String) {
        guard let record: AuthorityRecord = state.authorities[fingerprint] else { return }
        let view = TokenView(state: state, keys: KeyRing.of(state, unseal: { _ in nil }, unsealImported: { _ in nil }))
        let removal: AuthorityRemoval = view.removal(ofAuthority: fingerprint, at: WallClock.nowSeconds())
        attempt(removal.commands(removing: record))
    }

    /// The certificates that the active list has stay revoked, unless the other history has released them.
    private mutating func store(_ list: MissingRevocation.List) {
        let active: RevocationListRecord? = state.revocationList(ofAuthority: list.authority)
        let model: RevocationListRecord = list.isLatest ? list.record : active ?? list.record
        let stored: RevocationSet = active.map(state.revocations) ?? RevocationSet()
        var combined: RevocationSet = list.isLatest || active == nil ? list.revocations : stored
        // The holds of the other list belong to CRLs that this one may not have, so they become permanent.
        let other: RevocationSet = list.isLatest ? stored : list.revocations
        let released: [PackedSerials] = list.isLatest ? list.released : []
        combined.revoked = combined.revoked.union(other.all.subtracting(combined.all).subtracting(released))
        combined.compromised = combined.compromised.union(other.compromised.subtracting(released))
        let serials: [PackedSerials] = model.merged == nil ? combined.all : combined.stored
        var begin = BeginRevocationList(authority: list.authority, contents: model.contents)
        begin.contents.count = Int64(serials.serialCount)
        begin.contents.followsRestore = model.merged == nil && active?.contents.isOlder(than: model.contents) == true
        begin.merged = model.merged
        guard attempt(begin) == nil else { return }
        let id: String = RevocationListRecord.id(state.lastCommandIndex)
        let (parts, commit) = RevocationListParts.plan(serials, asList: id, in: state)
        attempt(parts + [commit])
    }
}
