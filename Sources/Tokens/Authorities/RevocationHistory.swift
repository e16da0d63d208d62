internal import Crypto
internal import TrustStore

/// Everything that one CA has revoked, and its last CRL for each scope. A scope is the set of certificates to which a CRL
/// applies. The rules for a further CRL are:
///
/// 1. Its revocations are added, and no CRL takes one away.
/// 2. A complete CRL replaces the older CRLs whose scope it covers, and releases the holds that it omits from them.
/// 3. A delta CRL updates the CRL with its scope, and releases the holds that it removes.
/// 4. A CRL that was overdue when the CA signed its newest one is dropped, and its holds become permanent.
struct RevocationHistory: Sendable {
    struct Scope: Sendable {
        var crl: RevocationListContents
        var holds: [PackedSerials] = []
    }

    /// How long a new complete CRL may be without the delta CRL that it announces. AD CS publishes one daily.
    static let deltaWaitSeconds: Int64 = 86_400

    private(set) var scopes: [Scope] = []
    private var permanent: RevocationSet = RevocationSet()
    /// Stored without their reasons. They are permanent, unless a CRL now shows that they are holds.
    private var unclassified: [PackedSerials] = []

    init(of lists: [RevocationListRecord], in state: TrustState) {
        for list in lists {
            var stored: RevocationSet = state.revocations(in: list)
            if list.state != .lost, !list.crls.allSatisfy(\.hasReasons) {
                unclassified = unclassified.union(stored.revoked)
                stored.revoked = []
            }
            permanent.revoked = permanent.revoked.union(stored.revoked)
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

    /// Rule 1. Returns the CRL's holds, which the caller must put into a scope.
    private mutating func addRevocations(of list: RevocationList) -> [PackedSerials] {
        permanent.revoked = permanent.revoked.union(list.entries.revoked.packed)
        permanent.compromised = permanent.compromised.union(list.entries.compromised.packed)
        unclassified = unclassified.subtracting(list.entries.held.packed)
        return list.entries.held.packed
    }

    /// Rule 2.
    mutating func add(complete list: RevocationList) throws(RevocationListRefusal) {
        var new = Scope(crl: list.contents)
        if let newer: Scope = scopes.first(where: { $0.crl.covers(new.crl) && new.crl.isOlder(than: $0.crl) }) {
            throw .older(new.crl, than: newer.crl)
        }
        new.holds = addRevocations(of: list)
        new.crl.hasReasons = true
        let listedHolds: [PackedSerials] = new.holds
        var dueAt: Int64 = list.thisUpdateAt + Self.deltaWaitSeconds
        var replaced: [Int] = []
        for (position, old) in scopes.enumerated() {
            let isNewer: Bool = old.crl.isOlder(than: new.crl) && !list.contents.isBehindDelta(of: old.crl)
            // A hold belongs to the newest CRL that lists it, so that a CRL which has moved can release it.
            if isNewer { scopes[position].holds = old.holds.subtracting(listedHolds) }
            guard isNewer ? new.crl.covers(old.crl) : new.crl.hasScope(of: old.crl) else { continue }
            if !isNewer { new = Self.combining(new, with: old) }
            let isSameCRL: Bool = old.crl.hash == list.hash
            let oldDueAt: Int64 = old.crl.deltaDueAt ?? old.crl.nextUpdateAt
            dueAt = isSameCRL || new.crl.delta != nil ? oldDueAt : max(dueAt, oldDueAt)
            replaced.append(position)
        }
        if list.deltaPoints != nil { new.crl.deltaDueAt = dueAt }
        for position in replaced.reversed() { scopes.remove(at: position) }
        scopes.insert(new, at: replaced.first ?? scopes.count)
    }

    /// For a complete CRL that is not newer than the stored one with its delta CRL. It releases nothing.
    private static func combining(_ new: Scope, with old: Scope) -> Scope {
        if old.crl.hash == new.crl.hash, old.crl.hasReasons { return old }
        var combined = Scope(crl: new.crl, holds: new.holds.union(old.holds))
        guard let delta: RevocationListDelta = old.crl.delta else { return combined }
        // A later delta CRL that had its base knows every hold of this CRL, and may have released it.
        let isBehind: Bool = RevocationListContents.isNumber(new.crl.number, below: delta.number)
        if isBehind, delta.basis != .older, old.crl.hasReasons { combined.holds = old.holds }
        combined.crl.delta = delta
        combined.crl.nextUpdateAt = max(new.crl.nextUpdateAt, delta.nextUpdateAt)
        if old.crl.hash != new.crl.hash { combined.crl.delta?.basis = .older }
        return combined
    }

    /// Rule 3, after RFC 5280 §5.2.4. An overdue delta CRL is applied too, because it is still the newest information.
    ///
    /// - Parameter bases: The complete CRLs that came with it. Some CAs release a hold by omitting it from the next delta
    ///   CRL, which shows only if that is applied to its complete CRL alone.
    mutating func add(delta list: RevocationList, bases: [RevocationList]) throws(RevocationListRefusal) {
        guard let position: Int = scopes.firstIndex(where: { $0.crl.hasScope(of: list.contents) }) else {
            permanent.revoked = addRevocations(of: list).union(permanent.revoked)
            throw scopes.isEmpty ? .deltaNeedsBase(number: list.baseNumber ?? "") : .deltaHasOtherScope
        }
        let old: Scope = scopes[position]
        let refusal: RevocationListRefusal? = Self.refusal(of: list, after: old.crl)
        if refusal == .deltaOutdated {
            // After a new complete CRL, a CA may serve its last delta CRL until that is due.
            if old.crl.delta == nil {
                scopes[position].crl.deltaDueAt = old.crl.deltaDueAt.map { max($0, list.nextUpdateAt) }
            }
            throw .deltaOutdated
        }
        let holds: [PackedSerials] = addRevocations(of: list)
        scopes[position].holds = old.holds.union(holds)
        if let refusal { throw refusal }

        let lacksBase: Bool = RevocationListContents.isNumber(old.crl.number, below: list.baseNumber)
        let base: RevocationList? = lacksBase ? nil : bases.first { $0.hash == old.crl.hash }
        if base == nil, list.hash == old.crl.delta?.hash { return }
        // CRLs that are issued together share a number (RFC 5280 §5.2.3), so neither overrules the other.
        let previousNumber: String? = base == nil ? old.crl.latestNumber : old.crl.number
        let released: [PackedSerials] = list.number == previousNumber ? [] : list.entries.removed.packed
        scopes[position].holds = (base?.entries.held.packed ?? old.holds).subtracting(released).union(holds)

        var delta = RevocationListDelta(
            number: list.number ?? "", thisUpdateAt: list.thisUpdateAt, nextUpdateAt: list.nextUpdateAt, hash: list.hash
        )
        if base == nil, let earlier: RevocationListDelta = old.crl.delta {
            delta.basis = lacksBase || earlier.basis == .older ? .older : .merged
        }
        scopes[position].crl.delta = delta
        scopes[position].crl.nextUpdateAt = max(old.crl.nextUpdateAt, list.nextUpdateAt)
        if old.crl.deltaPoints != nil { scopes[position].crl.deltaDueAt = list.nextUpdateAt }
    }

    private static func refusal(of delta: RevocationList, after crl: RevocationListContents) -> RevocationListRefusal? {
        let hasLowerNumber: Bool = RevocationListContents.isNumber(delta.number, below: crl.latestNumber)
        if hasLowerNumber || delta.thisUpdateAt < crl.latestUpdateAt {
            let hasHigherNumber: Bool = RevocationListContents.isNumber(crl.latestNumber, below: delta.number)
            return hasHigherNumber || delta.thisUpdateAt > crl.latestUpdateAt ? .deltaOutOfOrder : .deltaOutdated
        }
        let needsBase: Bool = RevocationListContents.isNumber(crl.latestNumber, below: delta.baseNumber)
        return needsBase ? .deltaNeedsBase(number: delta.baseNumber ?? "") : nil
    }

    /// Rule 4. Beyond the limit on scopes, the oldest CRLs are dropped too.
    mutating func dropEndedScopes() {
        while let newest: Scope = scopes.max(by: { $0.crl.isOlder(than: $1.crl) }), scopes.count > 1 {
            let ended: Int? = scopes.firstIndex { $0.crl.nextUpdateAt <= newest.crl.thisUpdateAt }
            guard ended != nil || scopes.count > MergedCRLs.countMax else { return }
            let oldest: Int? = scopes.indices.min { scopes[$0].crl.isOlder(than: scopes[$1].crl) }
            permanent.revoked = permanent.revoked.union(scopes.remove(at: ended ?? oldest ?? 0).holds)
        }
    }
}
