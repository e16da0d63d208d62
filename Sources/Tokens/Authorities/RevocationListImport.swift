package import Crypto
internal import HashTreeCollections
internal import Raft
package import TrustStore

/// Plans the import of one CA's verified CRLs. It is a pure function, and `RevocationHistory` has its rules.
///
/// Unless the CRLs are active already, the time that this takes grows with them, so it must not run on a loop.
package struct RevocationListImport: Sendable {
    package struct Options: Sendable {
        /// Undoes the revocations that these CRLs omit.
        package var acceptsRemovals: Bool = false
        /// Drops the CA's CRLs for other scopes, but not their revocations.
        package var replacesScopes: Bool = false

        package init() {}
    }

    /// How far a CA's clock may run ahead.
    private static let aheadSecondsMax: Int64 = 300

    /// The plan is valid only while the CA has these lists.
    package let authority: TrustedCA
    /// The first log entry. Nil if there is nothing to change.
    package private(set) var begin: BeginRevocationList?
    /// Why a delta CRL was not applied.
    package private(set) var deltaRefusal: RevocationListRefusal?
    /// The number of revocations that are undone, because removals are accepted or the feature level is 8.
    package private(set) var undoneCount: Int = 0
    private var serials: [PackedSerials] = []
    /// The stored lists that the new one includes.
    private let replaced: [RevocationListRecord]
    /// Set if the revocations that the new list omits get a list of their own.
    private var retainedFor: String?

    /// - Parameter authority: A CA that has a trusted certificate in `state`.
    package init(
        _ lists: [RevocationList], of authority: TrustedCA, options: Options = Options(), in state: TrustState,
        at now: Int64
    ) throws(RevocationListRefusal) {
        self.authority = authority
        let supportsMerging: Bool = state.supports(.lastingRevocations)
        replaced = supportsMerging ? authority.lists : authority.activeLists
        if lists.isEmpty { return }
        try Self.checkTimes(of: lists, at: now)
        if options.acceptsRemovals, replaced.count < authority.lists.count { throw .removalsNeedFeatureLevel }
        let active: RevocationListRecord? = replaced.count == 1 ? authority.currentList : nil
        if let active, Self.changeNothing(lists, in: active, options: options, state) { return }

        var history = RevocationHistory(of: replaced, in: state)
        deltaRefusal = try Self.add(lists, to: &history)
        let hasDroppedScope: Bool = options.replacesScopes ? try history.keepOnlyScopes(of: lists) : false
        if options.acceptsRemovals { history = try keepingOnly(lists, of: history, in: state) }

        var first: BeginRevocationList
        if supportsMerging {
            first = try mergedList(of: history)
        } else {
            first = try singleList(of: history, refreshedBy: lists)
            if hasDroppedScope, !options.acceptsRemovals { retainedFor = authority.identity.text }
            if retainedFor == nil {
                undoneCount =
                    RevocationHistory(of: replaced, in: state).revocations.all.subtracting(serials).serialCount
            }
        }
        guard serials.serialCount <= StateLimits.revokedSerialsMax else { throw .tooManyEntries }
        first.contents.count = Int64(serials.serialCount)
        let hasSameMetadata: Bool = active?.contents == first.contents && active?.merged == first.merged
        if hasSameMetadata, active.map({ state.serials(of: $0).groups }) == serials { return }
        begin = first
    }

    /// The log entries that follow `begin`.
    ///
    /// - Parameter id: The ID of the upload.
    package func entries(asList id: String, in state: TrustState) -> (parts: [any Change], commit: CommitRevocationList)
    {
        let others: [String] = replaced.filter { $0.authority != holder }.map(\.id)
        return RevocationListParts.plan(serials, asList: id, superseding: others, retainingFor: retainedFor, in: state)
    }

    /// The certificate under which the list is stored: that of the current list, or else the one that was changed least
    /// recently. So a certificate that is about to be added is chosen only if the CA has no other.
    package var holder: String {
        authority.currentList?.authority ?? authority.certificates.min { $0.version < $1.version }?.fingerprint ?? ""
    }

    /// An overdue delta CRL is still the newest information.
    package static func checkTimes(of lists: [RevocationList], at now: Int64) throws(RevocationListRefusal) {
        if let early: RevocationList = lists.first(where: { $0.thisUpdateAt > now + aheadSecondsMax }) {
            throw .thisUpdateAhead(early.thisUpdateAt)
        }
        let dueAt: Int64 = lists.map(\.nextUpdateAt).max() ?? now
        if dueAt <= now, !lists.allSatisfy(\.isDelta) { throw .nextUpdatePassed(dueAt) }
    }

    /// Spares most fetches any work. A delta CRL that was applied without its complete CRL is applied again with it.
    private static func changeNothing(
        _ lists: [RevocationList], in list: RevocationListRecord, options: Options, _ state: TrustState
    ) -> Bool {
        let lacksReasons: Bool = state.supports(.lastingRevocations) && !list.crls.allSatisfy(\.hasReasons)
        let isExact: Bool = list.crls.allSatisfy { ($0.delta?.basis ?? .complete) == .complete }
        let mayRemove: Bool = options.acceptsRemovals || (options.replacesScopes && list.crls.count > 1)
        return isExact && !lacksReasons && !mayRemove
            && lists.map(\.hash).allSatisfy(list.crls.flatMap(\.hashes).contains)
    }

    /// Adds the CRLs, oldest first. Throws if none can be used, and otherwise returns why a delta CRL cannot.
    private static func add(_ lists: [RevocationList], to history: inout RevocationHistory)
        throws(RevocationListRefusal) -> RevocationListRefusal?
    {
        let sorted: [RevocationList] = lists.sorted { $0.contents.isOlder(than: $1.contents) }
        let complete: [RevocationList] = sorted.filter { !$0.isDelta }
        var refused: [(list: RevocationList, cause: RevocationListRefusal)] = []
        var isAnyUsed: Bool = false
        for list in complete + sorted.filter(\.isDelta) {
            do throws(RevocationListRefusal) {
                try list.isDelta ? history.add(delta: list, bases: complete) : history.add(complete: list)
                refused.removeAll { $0.list.contents.hasScope(of: list.contents) }
                isAnyUsed = true
            } catch {
                refused.append((list, error))
            }
        }
        if !isAnyUsed, let (_, cause) = refused.last(where: { !$0.list.isDelta }) ?? refused.last { throw cause }
        return refused.last(where: \.list.isDelta)?.cause
    }

    /// The history of only the current CRLs. The removals of one must not undo the revocations of another.
    private mutating func keepingOnly(_ lists: [RevocationList], of history: RevocationHistory, in state: TrustState)
        throws(RevocationListRefusal) -> RevocationHistory
    {
        let crls: [RevocationListContents] = history.scopes.map(\.crl)
        if let missing = crls.first(where: { !$0.hashes.allSatisfy(lists.map(\.hash).contains) }) {
            throw .removalsNeed(missing)
        }
        var current = RevocationHistory(of: [], in: state)
        _ = try Self.add(lists.filter { crls.flatMap(\.hashes).contains($0.hash) }, to: &current)
        undoneCount = history.revocations.all.subtracting(current.revocations.all).serialCount
        return current
    }

    private mutating func mergedList(of history: RevocationHistory) throws(RevocationListRefusal) -> BeginRevocationList
    {
        let crls: [RevocationListContents] = history.scopes.map(\.crl)
        guard crls.count <= MergedCRLs.countMax else { throw .tooManyScopes }
        serials = history.revocations.stored
        var first = BeginRevocationList(
            authority: holder, contents: crls.reduce(crls[0]) { $0.isOlder(than: $1) ? $1 : $0 })
        first.merged = MergedCRLs(crls: crls)
        return first
    }

    /// Before `Feature.lastingRevocations`, a list has the metadata of one CRL. That must be the one in use.
    private mutating func singleList(of history: RevocationHistory, refreshedBy lists: [RevocationList])
        throws(RevocationListRefusal) -> BeginRevocationList
    {
        var crl: RevocationListContents = history.scopes[0].crl
        let isRefreshed: Bool = lists.contains { crl.hashes.contains($0.hash) } && authority.crls.allSatisfy(crl.covers)
        guard history.scopes.count == 1 || (isRefreshed && !authority.crls.isEmpty) else {
            throw .scopesNeedFeatureLevel
        }
        serials = history.scopes.reduce([]) { $0.union($1.holds) }
        crl.delta?.count = 0
        return BeginRevocationList(authority: holder, contents: crl)
    }
}

extension RevocationListContents {
    /// Of the complete CRL and of its delta CRL.
    package var hashes: [[UInt8]] { [hash, delta?.hash].compactMap(\.self) }
}
