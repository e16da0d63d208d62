internal import Crypto
internal import TrustStore

/// Everything that one CA has revoked, and its last CRL for each scope. A scope is the set of certificates to which a CRL
/// applies. CRLs are ordered by their time, and then by their number. The rules for a further CRL are:
///
/// 1. Its permanent revocations are added, even if it is outdated. No CRL takes one away.
/// 2. A complete CRL replaces the older CRLs whose scope it covers, and releases the holds that it omits from them.
/// 3. A delta CRL updates the CRL with its scope, and releases the holds that it removes.
/// 4. An announced delta CRL is due at the `nextUpdate` of the last one, or else a day after its complete CRL. A new
///    complete CRL never brings that time forward.
/// 5. A scope is dropped only on request, and in favor of a newer CRL. Its holds then become permanent.
struct RevocationHistory: Sendable {
    struct Scope: Sendable {
        var crl: RevocationListContents
        var holds: [PackedSerials] = []
    }

    /// AD CS publishes a delta CRL daily.
    private static let deltaWaitSeconds: Int64 = 86_400

    private(set) var scopes: [Scope] = []
    private var permanent: RevocationSet = RevocationSet()
    /// Stored without their reasons. They are permanent, unless a CRL now shows that they are holds.
    private var unclassified: [PackedSerials] = []
    /// Before `Feature.lastingRevocations`, every revocation counts as a hold.
    private let hasReasons: Bool

    init(of lists: [RevocationListRecord], in state: TrustState) {
        hasReasons = state.supports(.lastingRevocations)
        for list in lists {
            var stored: RevocationSet = state.revocations(in: list)
            if !hasReasons {
                stored.holds = [stored.revoked]
            } else if list.state == .lost || list.crls.allSatisfy(\.hasReasons) {
                permanent.revoked = permanent.revoked.union(stored.revoked)
            } else {
                unclassified = unclassified.union(stored.revoked)
            }
            permanent.compromised = permanent.compromised.union(stored.compromised)
            if list.state == .active || list.merged != nil { scopes += zip(list.crls, stored.holds).map(Scope.init) }
        }
    }

    var revocations: RevocationSet {
        var set: RevocationSet = permanent
        set.revoked = permanent.revoked.union(unclassified)
        set.holds = scopes.map(\.holds)
        return set
    }

    /// Rule 1.
    private mutating func addPermanentRevocations(of list: RevocationList) {
        permanent.revoked = permanent.revoked.union(list.entries.revoked.packed)
        permanent.compromised = permanent.compromised.union(list.entries.compromised.packed)
    }

    private func holds(of list: RevocationList) -> [PackedSerials] {
        let held: [PackedSerials] = list.entries.held.packed
        return hasReasons ? held : held.union(list.entries.revoked.packed).union(list.entries.compromised.packed)
    }

    /// Rule 2.
    mutating func add(complete list: RevocationList) throws(RevocationListRefusal) {
        addPermanentRevocations(of: list)
        let crl: RevocationListContents = list.contents
        if let newer: Scope = scopes.first(where: { $0.crl.covers(crl) && crl.isOlder(than: $0.crl) }) {
            throw .older(crl, than: newer.crl)
        }
        var new = Scope(crl: crl, holds: holds(of: list))
        new.crl.hasReasons = hasReasons
        var replaced: [Int] = []
        for (position, old) in scopes.enumerated() {
            if old.crl.isOlder(than: crl), !crl.isOlder(thanLatestOf: old.crl) {
                // A hold belongs to the newest CRL that lists it, so that a CRL which has moved can release it.
                scopes[position].holds = old.holds.subtracting(holds(of: list))
                if crl.covers(old.crl) { replaced.append(position) }
            } else if crl.hasScope(of: old.crl) {
                new = combining(new, with: old)
                replaced.append(position)
            }
        }
        if hasReasons, crl.deltaPoints != nil { new.crl.deltaDueAt = deltaDueAt(of: new.crl, replacing: replaced) }
        unclassified = unclassified.subtracting(new.holds)
        for position in replaced.reversed() { scopes.remove(at: position) }
        scopes.insert(new, at: replaced.first ?? scopes.count)
    }

    /// For a complete CRL that is not newer than the stored one with its delta CRL. It releases nothing.
    ///
    /// The stored delta CRL stays. Its `basis` records whether it was applied to the complete CRL that it names.
    private func combining(_ new: Scope, with old: Scope) -> Scope {
        var combined = Scope(crl: new.crl, holds: new.holds.union(old.holds))
        guard let delta: RevocationListDelta = old.crl.delta else { return combined }
        combined.crl.delta = delta
        combined.crl.nextUpdateAt = max(new.crl.nextUpdateAt, delta.nextUpdateAt)
        combined.crl.hasReasons = old.crl.hasReasons
        if old.crl.hash != new.crl.hash { combined.crl.delta?.basis = .older }
        // A later delta CRL that had its base knows every hold of this CRL, and may have released it.
        let isBehind: Bool = RevocationListContents.isNumber(new.crl.number, below: delta.number)
        if old.crl.hash == new.crl.hash || (isBehind && delta.basis != .older) { combined.holds = old.holds }
        return combined
    }

    /// Rule 4.
    private func deltaDueAt(of new: RevocationListContents, replacing positions: [Int]) -> Int64 {
        let replaced: [RevocationListContents] = positions.map { scopes[$0].crl }
        let earlier: Int64 = replaced.map { $0.deltaDueAt ?? $0.nextUpdateAt }.max() ?? 0
        let bringsNothingNewer: Bool = new.delta != nil || replaced.contains { $0.hash == new.hash }
        return bringsNothingNewer ? earlier : max(earlier, new.thisUpdateAt + Self.deltaWaitSeconds)
    }

    /// Rule 3, after RFC 5280 §5.2.4. An overdue delta CRL is applied too, because it is still the newest information.
    ///
    /// - Parameter bases: The complete CRLs that came with it. Some CAs release a hold by omitting it from the next delta
    ///   CRL, which shows only if that is applied to its complete CRL alone.
    mutating func add(delta list: RevocationList, bases: [RevocationList]) throws(RevocationListRefusal) {
        addPermanentRevocations(of: list)
        let needsBase: RevocationListRefusal = .deltaNeedsBase(number: list.baseNumber ?? "")
        guard let position: Int = scopes.firstIndex(where: { $0.crl.hasScope(of: list.contents) }) else {
            throw scopes.isEmpty ? needsBase : .deltaHasOtherScope
        }
        var scope: Scope = scopes[position]
        defer { scopes[position] = scope }
        guard !list.contents.isOlder(thanLatestOf: scope.crl) else {
            // After a new complete CRL, a CA may serve its last delta CRL until that is due.
            if scope.crl.delta == nil { scope.crl.deltaDueAt = scope.crl.deltaDueAt.map { max($0, list.nextUpdateAt) } }
            // If its time and its number disagree, it may be the newer one.
            if RevocationListContents.isNumber(scope.crl.latestNumber, below: list.number) {
                scope.holds = scope.holds.union(holds(of: list))
            }
            throw .deltaOutdated
        }
        scope.holds = scope.holds.union(holds(of: list))
        guard !RevocationListContents.isNumber(scope.crl.latestNumber, below: list.baseNumber) else { throw needsBase }

        var delta: RevocationListDelta = list.delta
        var previousNumber: String? = scope.crl.latestNumber
        let lacksBase: Bool = RevocationListContents.isNumber(scope.crl.number, below: list.baseNumber)
        if !lacksBase, let base: RevocationList = bases.first(where: { $0.hash == scope.crl.hash }) {
            scope.holds = holds(of: base)
            scope.crl.hasReasons = hasReasons
            previousNumber = base.number
        } else if let earlier: RevocationListDelta = scope.crl.delta {
            if earlier.hash == list.hash { return }
            delta.basis = lacksBase || earlier.basis == .older ? .older : .merged
        }
        unclassified = unclassified.subtracting(scope.holds.union(holds(of: list)))
        // CRLs that are issued together share a number (RFC 5280 §5.2.3), so neither overrules the other.
        if list.number != previousNumber { scope.holds = scope.holds.subtracting(list.entries.removed.packed) }
        scope.holds = scope.holds.union(holds(of: list))
        scope.crl.delta = delta
        scope.crl.nextUpdateAt = max(scope.crl.nextUpdateAt, list.nextUpdateAt)
        if hasReasons, scope.crl.deltaPoints != nil { scope.crl.deltaDueAt = list.nextUpdateAt }
    }

    /// Rule 5. Returns whether it dropped any. A delta CRL alone drops none.
    mutating func keepOnlyScopes(of lists: [RevocationList]) throws(RevocationListRefusal) -> Bool {
        let crls: [RevocationListContents] = lists.filter { !$0.isDelta }.map(\.contents)
        guard let newest: RevocationListContents = crls.max(by: { $0.isOlder(than: $1) }) else { return false }
        let dropped: [Scope] = scopes.filter { !crls.contains(where: $0.crl.hasScope) }
        if let newer: Scope = dropped.first(where: { newest.isOlder(than: $0.crl) }) {
            throw .older(newest, than: newer.crl)
        }
        scopes.removeAll { !crls.contains(where: $0.crl.hasScope) }
        permanent.revoked = dropped.reduce(permanent.revoked) { $0.union($1.holds) }
        return !dropped.isEmpty
    }
}
