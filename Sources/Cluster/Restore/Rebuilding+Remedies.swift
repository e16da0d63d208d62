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

    /// The certificates that the active CRL lists stay revoked, unless the other history has released them.
    private mutating func store(_ list: MissingRevocation.List) {
        let holder: String = list.authority
        var contents: RevocationListContents = list.contents
        var combined: [PackedSerials] = list.serials
        var retainedFor: String?
        if let active: RevocationListRecord = state.revocationList(ofAuthority: holder) {
            if contents.covers(active.contents), !contents.followsRestore {
                combined = list.serials.union(state.serials(of: active).groups.subtracting(list.released))
            } else {
                retainedFor = state.authorities[holder]?.identity
            }
        }
        contents.count = Int64(combined.serialCount)
        guard attempt(BeginRevocationList(authority: holder, contents: contents)) == nil else { return }
        let id: String = RevocationListRecord.id(state.lastCommandIndex)
        let (parts, commit) = RevocationListParts.plan(combined, asList: id, retainingFor: retainedFor, in: state)
        attempt(parts + [commit])
    }
}
