package import Crypto
internal import HashTreeCollections
package import TrustStore

/// Decides what a file of verified CRLs changes: which serial numbers are stored, where, and which CRLs they replace.
///
/// Unless the CRL is active already, the time that this takes grows with the CRL, so it must not run on a loop.
package struct RevocationListImport: Sendable {
    package enum Refusal: Error, Equatable, Sendable {
        /// The file has only a delta CRL, and it cannot be applied.
        case delta(DeltaRefusal)
        /// The import would drop revocations that the new CRL does not cover.
        case otherPartition(scope: String, lostCount: Int)
        case severalPartitions
        /// Either this CRL or the active one covers only CA certificates.
        case otherKind(isForAuthorities: Bool)
        /// The CRL is newer than the current one, but has a lower number.
        case lowerNumber(String?, current: String?)
        case olderThanListForAuthorities
        /// The CA's first CRL covers only CA certificates, and would stop clients.
        case firstListStopsClients
        case tooManyEntries
    }

    /// Why a CRL of the file is left out, although its CA signed it.
    package enum Omission: Equatable, Sendable {
        /// The file has a CRL for CA certificates beside another one, and the one that is left out has further revocations.
        case otherKind
        /// The file's CRL for CA certificates is left out, although the CAs below this one need it.
        case neededForAuthorities
    }

    package enum Source: Sendable {
        /// A file or a new URL, which may be a second partition.
        case request
        /// A file that the operator has declared to be the successor of the CA's CRL.
        case movedList
        /// A file from a CA that was restored from a backup. It may have lost revocations and CRL numbers.
        case restoredAuthority
        /// The CA's stored URL. What the CA publishes there is the successor of its CRL.
        case storedURL
    }

    /// The fingerprint of the CA certificate under which the CRL is stored.
    package private(set) var holder: String
    /// The holder's CRL. The plan is valid only while this one is active.
    package private(set) var active: RevocationListRecord?
    /// False if the CRL is active already, so that there is nothing to import.
    package private(set) var isNeeded: Bool = false
    /// The IDs of the CRLs that it replaces, in addition to the holder's.
    package private(set) var superseded: [String] = []
    /// The CA's name and key, if the holder's CRL has revocations that the new one neither lists nor covers.
    private var retainedFor: String?
    package private(set) var contents: RevocationListContents
    package private(set) var serials: [PackedSerials] = []
    /// Why the newest delta CRL of the file is left out.
    package private(set) var deltaRefusal: DeltaRefusal?
    /// True if the file has other partitions or further revocations, which are left out.
    package private(set) var omitsPartition: Bool = false
    package private(set) var omission: Omission?

    /// - Parameter authority: The fingerprint of any trusted certificate of the CA.
    package init(
        _ wholeFile: RevocationListFile, of authority: String, from source: Source, in view: TokenView, at now: Int64
    )
        throws(Refusal)
    {
        let issuer: AuthorityIdentity = view.keys.authorities.identity(of: authority) ?? .unknown
        let file: RevocationListFile = wholeFile.usableLists(for: authority, in: view)
        if wholeFile.hasRevocations(missingFrom: file, at: now) {
            omission = .otherKind
        } else if file.all.count < wholeFile.all.count, file.all.allSatisfy(\.isForUsersOnly),
            view.awaitsListForAuthorities(authority)
        {
            omission = .neededForAuthorities
        }
        let complete: RevocationList? = file.completeList(for: authority, in: view, at: now)
        let bases: [CombinedRevocationList] = Self.bases(for: complete, of: issuer, in: view)
        let results = file.deltas.map { Self.apply($0, to: bases) }
        if case .failure(let refusal)? = results.first { deltaRefusal = refusal }
        let withDelta: CombinedRevocationList? = results.compactMap { try? $0.get() }.first
        let withoutDelta: CombinedRevocationList? = file.completeLists.isEmpty ? nil : bases.last
        guard let combined: CombinedRevocationList = withDelta ?? withoutDelta else {
            throw .delta(deltaRefusal ?? .outdated)
        }

        holder = authority
        contents = combined.contents
        chooseHolder(among: issuer, in: view)
        active = view.state.revocationList(ofAuthority: holder)
        contents.followsRestore = source == .restoredAuthority
        try checkSuccession(from: source, of: issuer, in: view)
        if let complete { try checkPartitions(of: file, beside: complete, at: now) }
        let admitsIntermediates: Bool = view.authority(issuer).certificates.contains { $0.overdue == .warn }
        let needsBothKinds: Bool =
            contents.isForAuthoritiesOnly || admitsIntermediates
            || !view.keys.authorities.subordinates(ofIssuer: issuer).isEmpty
        if omission == .otherKind, needsBothKinds { contents.omitsPartition = true }
        // An import decides between two CRLs whose serial numbers a fetch has merged.
        let endsTie: Bool = source != .storedURL && contents.delta == nil && active?.contents.count != contents.count
        isNeeded = !superseded.isEmpty || !isActive || endsTie
        guard isNeeded else { return }
        serials = combined.serials
        // The URL may still serve the earlier of the two.
        if source == .storedURL, let active, isRival(of: active.contents) {
            serials = serials.union(view.state.serials(of: active).groups)
        }
        contents.count = Int64(serials.serialCount)
        guard contents.count <= StateLimits.revokedSerialsMax else { throw .tooManyEntries }
        if try mustRetainActiveList(from: source, in: view.state) { retainedFor = issuer.text }
        superseded += listsRevokedAgain(by: issuer, in: view)
    }

    /// Rejects a CRL that may replace the active one only if the operator says so.
    private func checkSuccession(from source: Source, of issuer: AuthorityIdentity, in view: TokenView) throws(Refusal)
    {
        guard let active else { return try checkFirstList(from: source, of: issuer, in: view) }
        let stopsClients: Bool = contents.isForAuthoritiesOnly && !active.contents.isForAuthoritiesOnly
        let refuses: Bool = view.authority(issuer).policy == .refuse
        let stopsAuthorities: Bool = contents.isForUsersOnly && refuses && view.admitsOnlyAuthorities(issuer: issuer)
        let ageSeconds: Int64 = active.contents.latestUpdateAt - contents.latestUpdateAt
        let isStale: Bool =
            !contents.isOfKind(of: active.contents) && ageSeconds > RevocationListFile.publicationSeconds
        if stopsClients, source != .movedList { throw .otherKind(isForAuthorities: true) }
        // Earlier versions accept such a file, so only a fetch is rejected. An import gets a warning.
        if stopsAuthorities, source == .storedURL { throw .otherKind(isForAuthorities: false) }
        if isStale, source == .storedURL { throw .olderThanListForAuthorities }

        let isNewer: Bool = contents.thisUpdateAt > active.contents.latestUpdateAt && contents.covers(active.contents)
        let mayRestart: Bool = contents.followsRestore || active.isInherited || !contents.isOfKind(of: active.contents)
        if isNewer, !mayRestart, !contents.mayFollow(active.contents) {
            throw .lowerNumber(contents.number, current: active.contents.number)
        }
    }

    /// Earlier versions rejected a CRL for CA certificates, so neither an upgrade nor an existing script may stop clients with it.
    private func checkFirstList(from source: Source, of issuer: AuthorityIdentity, in view: TokenView) throws(Refusal) {
        let areRejectedAlready: Bool = view.authority(issuer).certificates.contains(where: \.requiresList)
        guard contents.isForAuthoritiesOnly, source != .movedList, !areRejectedAlready else { return }
        func refuses(_ identity: AuthorityIdentity) -> Bool {
            view.authority(identity).policy == .refuse
        }
        let below: [AuthorityIdentity] = view.keys.authorities.subordinates(ofIssuer: issuer).map(\.issuerIdentity)
        let stopsClientsBelow: Bool = below.contains { refuses($0) && view.authority($0).currentList == nil }
        let isUnattended: Bool = source == .storedURL
        if isUnattended, refuses(issuer) || stopsClientsBelow { throw .firstListStopsClients }
        if below.isEmpty, refuses(issuer) { throw .firstListStopsClients }
    }

    /// The lost revocations that the CA has repeated. From then on, it can also end them.
    private func listsRevokedAgain(by issuer: AuthorityIdentity, in view: TokenView) -> [String] {
        let lost: [RevocationListRecord] = view.authority(issuer).retainedLists.filter { $0.state == .lost }
        return lost.filter { view.state.serials(of: $0).groups.subtracting(serials).isEmpty }.map(\.id).sorted()
    }

    /// The log entries that follow `BeginRevocationList`.
    ///
    /// - Parameter id: The ID of the upload.
    package func entries(asList id: String, in state: TrustState) -> (parts: [any Change], commit: CommitRevocationList)
    {
        RevocationListParts.plan(serials, asList: id, superseding: superseded, retainingFor: retainedFor, in: state)
    }

    /// A file with several partitions can only refresh the one in use. Refusing that would delay its revocations, and then
    /// lock its clients out.
    private mutating func checkPartitions(
        of file: RevocationListFile, beside complete: RevocationList, at now: Int64
    ) throws(Refusal) {
        let hasOtherPartition: Bool = file.hasPartition(beside: complete, at: now)
        let isInUse: Bool = active?.contents.hasScope(of: contents) ?? false
        guard !hasOtherPartition || isInUse else { throw .severalPartitions }
        omitsPartition =
            hasOtherPartition || file.hasRevocations(omittedBy: complete, at: now)
            || file.hasDeltas(omittedBy: complete, at: now)
        contents.omitsPartition = omitsPartition
    }

    /// A complete CRL shares its time and number with the delta CRL of the same publication, and replaces it.
    private func isRival(of stored: RevocationListContents) -> Bool {
        let areOfOneKind: Bool = (stored.delta == nil) == (contents.delta == nil)
        return areOfOneKind && contents.hasScope(of: stored) && contents.isTied(with: stored)
    }

    /// Whether the holder's CRL was made from the same files.
    private var isActive: Bool {
        guard let stored: RevocationListContents = active?.contents else { return false }
        // Earlier versions stored a CRL without the locations of its delta CRLs.
        return stored.hash == contents.hash && stored.delta == contents.delta
            && stored.deltaPoints == contents.deltaPoints && stored.omitsPartition == contents.omitsPartition
    }

    /// The CRLs to which a delta CRL may apply. The last one has the newest information.
    ///
    /// The file's complete CRL comes first. Some CAs end a hold by dropping it from the next delta CRL, which takes effect
    /// only if that is applied to the complete CRL alone.
    private static func bases(for complete: RevocationList?, of issuer: AuthorityIdentity, in view: TokenView)
        -> [CombinedRevocationList]
    {
        let records = view.authority(issuer).activeLists.sorted {
            $0.contents.latestUpdateAt < $1.contents.latestUpdateAt
        }
        let stored: [CombinedRevocationList] = records.map { CombinedRevocationList($0, in: view.state) }
        guard let complete else { return stored }
        let new = CombinedRevocationList(complete)
        return [new] + stored.compactMap { $0.rebased(on: new.contents) }
    }

    private static func apply(_ delta: RevocationList, to bases: [CombinedRevocationList])
        -> Result<CombinedRevocationList, DeltaRefusal>
    {
        var applied: [CombinedRevocationList] = []
        var refusal: DeltaRefusal = .needsBase(number: delta.baseNumber ?? "")
        for base in bases {
            do throws(DeltaRefusal) {
                applied.append(try base.applying(delta))
            } catch {
                // Applying it to an older base would undo newer revocations.
                if error == .outdated || error == .outOfOrder { return .failure(error) }
                refusal = error
            }
        }
        // Of equally new complete CRLs, the first is chosen.
        let best: CombinedRevocationList? = applied.max { !$0.contents.hasBase(notOlderThanThatOf: $1.contents) }
        return best.map(Result.success) ?? .failure(refusal)
    }

    private mutating func chooseHolder(among issuer: AuthorityIdentity, in view: TokenView) {
        let covered = view.authority(issuer).activeLists.filter { contents.covers($0.contents) }
        // The state machine rejects the import if the holder's CRL is newer.
        let newer: RevocationListRecord? = covered.first { !contents.supersedes($0.contents) }
        let previous: RevocationListRecord? = covered.first { contents.mayFollow($0.contents) }
        holder = (newer ?? previous)?.authority ?? holder
        let others = (covered + view.authority(issuer).retainedLists).filter {
            $0.authority != holder && $0.state != .lost
        }
        superseded = others.filter { contents.supersedes($0.contents) }.map(\.id).sorted()
    }

    /// A CA may narrow or move its CRL, and drop expired certificates at the same time. The cluster cannot tell those from
    /// the certificates of another partition, so it keeps them revoked.
    private func mustRetainActiveList(from source: Source, in state: TrustState) throws(Refusal) -> Bool {
        guard let active else { return false }
        let mayBeOlder: Bool = !contents.isOfKind(of: active.contents) && !contents.isAsRecent(as: active.contents)
        guard !contents.covers(active.contents) || contents.followsRestore || mayBeOlder else { return false }
        let lostCount: Int = state.serials(of: active).groups.subtracting(serials).serialCount
        guard lostCount > 0 else { return false }
        let scope: String = AuthorityWords.scope(of: contents)
        let isDeclaredSuccessor: Bool = source == .movedList || source == .storedURL
        guard isDeclaredSuccessor || !contents.isPartition(beside: active.contents) else {
            throw .otherPartition(scope: scope, lostCount: lostCount)
        }
        return true
    }
}
