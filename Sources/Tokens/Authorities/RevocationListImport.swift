package import Crypto
internal import HashTreeCollections
internal import Raft
package import TrustStore

/// Plans the import of one CA's verified CRLs. It is a pure function, and `RevocationHistory` has its rules.
///
/// Unless the CRLs are active already, the time that this takes grows with them, so it must not run on a loop.
package struct RevocationListImport: Sendable {
    /// How far a CA's clock may run ahead.
    private static let aheadSecondsMax: Int64 = 300

    /// The plan is valid only while the CA has these lists.
    package let authority: TrustedCA
    /// The first log entry. Nil if there is nothing to change.
    package private(set) var begin: BeginRevocationList?
    /// Why a delta CRL was not applied.
    package private(set) var deltaRefusal: RevocationListRefusal?
    /// The number of revocations that an administrator undoes by accepting removals.
    package private(set) var undoneCount: Int = 0
    private var serials: [PackedSerials] = []
    private let replaced: [RevocationListRecord]

    /// - Parameters:
    ///   - authority: A CA that has a trusted certificate in `state`.
    ///   - acceptsRemovals: Keeps only what these CRLs list.
    package init(
        _ lists: [RevocationList], of authority: TrustedCA, acceptsRemovals: Bool = false, in state: TrustState,
        at now: Int64
    ) throws(RevocationListRefusal) {
        self.authority = authority
        let supportsMerging: Bool = state.supports(.lastingRevocations)
        // The previous release would drop the revocations of a retained list from the active one.
        replaced = supportsMerging ? authority.lists : authority.activeLists
        if lists.isEmpty { return }
        try Self.checkTimes(of: lists, at: now)
        let active: RevocationListRecord? = replaced.count == 1 ? authority.currentList : nil
        if !acceptsRemovals, let active, Self.are(lists, storedIn: active, of: state) { return }

        var history = RevocationHistory(of: replaced, in: state)
        deltaRefusal = try Self.add(lists, to: &history)
        let crls: [RevocationListContents] = history.scopes.map(\.crl)
        let current: [RevocationList] = lists.filter { crls.flatMap(\.hashes).contains($0.hash) }
        let missing: RevocationListContents? = crls.first { !$0.hashes.allSatisfy(current.map(\.hash).contains) }
        var listed = RevocationHistory(of: [], in: state)
        if missing == nil { _ = try Self.add(current, to: &listed) }

        var revocations: RevocationSet = history.revocations
        var keptCount: Int = Int(authority.currentList?.merged?.keptCount ?? 0)
        if missing == nil {
            keptCount = revocations.all.serialCount - listed.revocations.all.serialCount
        } else if crls.allSatisfy({ $0.delta == nil }) {
            // This is too low by the serial numbers that several scopes list.
            keptCount = crls.reduce(revocations.all.serialCount) { $0 - Int($1.count) }
        }
        if acceptsRemovals {
            if let missing { throw .removalsNeed(missing) }
            history = listed
            revocations = listed.revocations
            undoneCount = keptCount
            keptCount = 0
        }

        let merged = MergedCRLs(crls: history.scopes.map(\.crl), keptCount: Int64(max(0, keptCount)))
        serials = supportsMerging ? revocations.stored : revocations.all
        guard serials.serialCount <= StateLimits.revokedSerialsMax else { throw .tooManyEntries }
        var contents: RevocationListContents =
            supportsMerging ? merged.newest : try onlyList(among: merged.crls, refreshedBy: current)
        contents.count = Int64(serials.serialCount)
        var first = BeginRevocationList(authority: holder, contents: contents)
        if supportsMerging { first.merged = merged }

        let hasSameMetadata: Bool = active?.contents == first.contents && active?.merged == first.merged
        if hasSameMetadata, active.map({ state.serials(of: $0).groups }) == serials { return }
        begin = first
    }

    /// The log entries that follow `begin`.
    ///
    /// - Parameter id: The ID of the upload.
    package func entries(asList id: String, in state: TrustState) -> (parts: [any Change], commit: CommitRevocationList)
    {
        let others: [RevocationListRecord] = replaced.filter { $0.authority != holder }
        return RevocationListParts.plan(serials, asList: id, superseding: others.map(\.id), in: state)
    }

    /// The certificate under which the list is stored. A certificate that is about to be added has the highest version.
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
    private static func are(_ lists: [RevocationList], storedIn list: RevocationListRecord, of state: TrustState)
        -> Bool
    {
        let lacksReasons: Bool = state.supports(.lastingRevocations) && !list.crls.allSatisfy(\.hasReasons)
        guard !lacksReasons, list.crls.allSatisfy({ ($0.delta?.basis ?? .complete) == .complete }) else { return false }
        return lists.map(\.hash).allSatisfy(list.crls.flatMap(\.hashes).contains)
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
        history.dropEndedScopes()
        return refused.last(where: \.list.isDelta)?.cause
    }

    /// Before `Feature.lastingRevocations`, a list has the metadata of one CRL. That must be the one in use.
    private func onlyList(among crls: [RevocationListContents], refreshedBy current: [RevocationList])
        throws(RevocationListRefusal) -> RevocationListContents
    {
        var crl: RevocationListContents = crls[0]
        let isRefreshed: Bool = authority.activeLists.count == 1 && current.contains { crl.hashes.contains($0.hash) }
        guard crls.count == 1 || isRefreshed else { throw .scopesNeedFeatureLevel }
        crl.deltaDueAt = nil
        crl.hasReasons = false
        crl.followsRestore = authority.currentList.map { !crl.mayFollow($0.contents) } ?? false
        return crl
    }
}

extension RevocationListContents {
    /// Of the complete CRL and of its delta CRL.
    package var hashes: [[UInt8]] { [hash, delta?.hash].compactMap(\.self) }
}

extension MergedCRLs {
    fileprivate var newest: RevocationListContents { crls.reduce(crls[0]) { $0.isOlder(than: $1) ? $1 : $0 } }
}
