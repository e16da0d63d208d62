import Crypto
import HashTreeCollections
import TestTraits
import Testing
import Tokens

@testable import TrustStore

@Suite("A serial number that a CA has revoked stays revoked")
struct LastingRevocationTests {
    @Test("a restored CA's CRL is accepted with any number, and undoes no revocation", arguments: [1, 5, 6, nil])
    func restored(number: Int?) throws {
        var ca = try OneAuthority()
        let earlier = try ca.list(5, revoked: [1, 2])
        try ca.add(earlier)
        let before = ca.cluster.view
        try ca.add(ca.list(number, revoked: [3], onHold: [2]))
        let effects = AuthorityImpact(from: before, to: ca.cluster.view, at: ca.cluster.now).allWarnings
        #expect(effects.map(\.isNote) == [true] && effects[0].text.contains("keeps 1 revocation that"))
        #expect(try ca.refusal(of: earlier)?.description.contains("older") == true)
        try ca.add(ca.list(7))
        try ca.add(ca.list(8, base: 7, removed: [1, 2, 3]))
        #expect(try ca.rejected() == [1, 2, 3])
    }

    @Test("only a newer CRL that covers the scope of a hold releases it")
    func holds() throws {
        var ca = try OneAuthority()
        try ca.add(ca.list(1, onHold: [1, 3]))
        try ca.add(ca.signer.list(number: 1, validity: ca.cluster.now...ca.cluster.now + OneAuthority.day))
        try ca.add(ca.list(2, partition: 1))
        #expect(try ca.rejected() == [1, 3])
        try ca.add(ca.list(3, onHold: [3], partition: 1))
        try ca.add(ca.list(4, partition: 1))
        #expect(try ca.rejected() == [1], "a hold belongs to the newest CRL that lists it")
        try ca.add(ca.list(5))
        #expect(try ca.rejected() == [] && ca.stored?.crls.count == 1)
    }

    @Test("each partition admits its own clients until it is overdue, and the holds of a dropped one are permanent")
    func partitions() throws {
        var ca = try OneAuthority(overdue: .refuse)
        let second = try ca.list(1, onHold: [4], partition: 2)
        try ca.add(ca.list(2, revoked: [3], partition: 1))
        #expect(try ca.rejected() == [2, 3])
        try ca.add(second)
        #expect(try ca.rejected() == [3, 4] && ca.add(second)?.changesNothing == true)

        ca.cluster.history.now += OneAuthority.day
        try ca.add(ca.list(3, partition: 1))
        #expect(try ca.rejected() == [2, 3, 4] && ca.stored?.crls.count == 2)
        #expect(ca.cluster.status(of: ca.certificate)?.problems.map(\.kind) == [.listOverdue])
        try ca.add(ca.list(4, partition: 1), isMoved: true)
        #expect(try ca.rejected() == [2, 3, 4] && ca.cluster.status(of: ca.certificate)?.problems == [])
        try ca.add(ca.list(5))
        #expect(try ca.rejected() == [3, 4])
    }

    @Test("accepting removals needs every current CRL, and keeps only what those list")
    func removals() throws {
        var ca = try OneAuthority()
        try ca.add(ca.list(1, revoked: [1, 3], partition: 1))
        let first = try ca.list(2, partition: 1)
        let second = try ca.list(3, revoked: [2], partition: 2)
        let delta = try ca.list(4, onHold: [4], partition: 2, base: 3)
        try ca.add(first, second, delta)
        #expect(ca.stored?.contents.count == 4 && ca.stored?.keptCount == 2)
        for file in [[first, second], [second, delta]] {
            let refusal = try ca.cluster.refusal(of: file, by: ca.certificate, acceptsRemovals: true)
            #expect(refusal?.description.contains("pass every current CRL") == true)
        }
        #expect(try ca.add(first, second, delta, acceptsRemovals: true)?.undoneCount == 2)
        #expect(try ca.rejected() == [2, 4] && ca.stored?.keptCount == 0)
    }

    @Test("removing a CA and adding it again undoes no revocation, and allows no older CRL")
    func removedAuthority() throws {
        var ca = try OneAuthority()
        let older = try ca.list(1)
        try ca.add(ca.list(2, revoked: [1], onHold: [2]))
        ca.cluster.remove(ca.certificate)
        ca.cluster.trust(ca.certificate, as: "office")
        #expect(try ca.add(older) == nil && ca.rejected() == [1, 2])
        try ca.add(ca.list(3))
        #expect(try ca.rejected() == [1] && ca.cluster.view.state.revocationLists.count == 1)
    }

    @Test("an older CRL adds its permanent revocations if it comes with a current one")
    func olderList() throws {
        var ca = try OneAuthority()
        let older = try ca.list(9, revoked: [1], onHold: [2])
        let current = try ca.list(1)
        try ca.add(current)
        try ca.add(older, current)
        #expect(try ca.rejected() == [1] && ca.stored?.contents.number == "1")
    }

    @Test(
        "an older CRL cannot replace a newer one as moved, even with a current delta CRL", arguments: [8, 9] as [Int64])
    func olderMovedList(level: Int64) throws {
        var ca = try OneAuthority(featureLevel: level)
        let older = try ca.list(1, partition: 1)
        try ca.add(ca.list(2, revoked: [1]))
        let delta = try ca.list(3, base: 2)
        #expect(try ca.add(older, delta, isMoved: true) == nil && ca.rejected() == [1])
    }

    // MARK: Limits

    @Test("a further scope is rejected beyond 128")
    func scopeLimit() throws {
        var ca = try OneAuthority(overdue: .refuse)
        let holds: [Int: Set<Int>] = [1: [3], MergedCRLs.countMax: [4]]
        let lists = try (1...MergedCRLs.countMax).map { try ca.list($0, onHold: holds[$0] ?? [], partition: $0) }
        try ca.cluster.importFile(lists, of: ca.certificate)
        #expect(try ca.rejected() == [3, 4] && ca.stored?.crls.count == 128)
        let further = try ca.list(200, partition: 200)
        #expect(try ca.refusal(of: further) == .tooManyScopes)
        try ca.add(further, isMoved: true)
        #expect(try ca.rejected() == [1, 2, 3, 4] && ca.stored?.crls.count == 1)
    }

    @Test("kept revocations count toward the limit of a CA, until removals are accepted", .long)
    func serialLimit() throws {
        var ca = try OneAuthority()
        let numbers = 0x100000..<0x100000 + StateLimits.revokedSerialsMax - 1
        let bytes = numbers.flatMap { [UInt8($0 >> 16), UInt8($0 >> 8 & 0xFF), UInt8($0 & 0xFF)] }
        try store([PackedSerials(length: 3, bytes: bytes)], number: 1, in: &ca)
        try ca.add(ca.list(2, revoked: [1]))
        let next = try ca.list(3, revoked: [2])
        #expect(try ca.refusal(of: next) == .tooManyEntries && ca.rejected() == [1])
        #expect(try ca.add(next, acceptsRemovals: true)?.undoneCount == StateLimits.revokedSerialsMax)
        #expect(try ca.rejected() == [2])
    }

    /// The CA revokes a certificate every day, lists it for ten days, and has another one on hold each hour.
    @Test("a year of hourly refreshes stays small", .long)
    func hourlyRefreshes() throws {
        var ca = try OneAuthority()
        var most = (rows: 0, bytes: 0)
        for hour in 0..<365 * 24 {
            ca.cluster.history.now += 3_599
            let listed = Set(max(0, hour / 24 - 9)...hour / 24).map { 1_000 + $0 }
            try ca.add(ca.list(hour, revoked: Set(listed), onHold: [10_000 + hour]))
            let rows = ca.cluster.history.rows.filter { $0.key.rawValue.hasPrefix("revo") }.flatMap(\.value)
            most.rows = max(most.rows, rows.count)
            most.bytes = max(most.bytes, rows.reduce(0) { $0 + $1.key.utf8.count + $1.value.count })
        }
        #expect(ca.stored?.contents.count == 366 && ca.stored?.keptCount == 355)
        #expect(most.rows < 40 && most.bytes < 10_000)
    }

    // MARK: Earlier feature levels

    @Test("level 8 has the verdicts of 0.8.0, one scope and no ignore-delta")
    func previousLevel() throws {
        var ca = try OneAuthority(featureLevel: 8)
        try ca.add(ca.list(4, revoked: [4], partition: 3))
        #expect(try ca.add(ca.list(5, revoked: [1], partition: 3))?.undoneCount == 1)
        #expect(try ca.add(ca.list(1, partition: 3)) == nil && ca.rejected() == [1])
        try ca.add(ca.list(6, revoked: [3], partition: 4), isMoved: true)
        try ca.add(ca.list(7, revoked: [3], partition: 4))
        #expect(try ca.rejected() == [1, 3] && ca.stored?.merged == nil)
        let emptied = try ca.list(8, partition: 4)
        #expect(
            try ca.cluster.refusal(of: [emptied], by: ca.certificate, acceptsRemovals: true)
                == .removalsNeedFeatureLevel)
        let other = try ca.list(2, revoked: [2], partition: 2)
        let edit = ChangeAuthority(fingerprint: ca.certificate.fingerprint, overdue: .ignoreDelta)
        #expect(try ca.refusal(of: other) == .scopesNeedFeatureLevel)
        #expect(ca.cluster.apply(edit) == nil)

        ca.cluster.apply(RaiseFeatureLevel(9))
        try ca.add(other)
        #expect(try ca.rejected() == [1, 2, 3] && ca.cluster.apply(edit) != nil)
    }

    @Test(
        "a hold from level 8 is permanent, unless the next complete CRL lists it as a hold", arguments: [false, true])
    func holdsWithoutReasons(isImportedAgain: Bool) throws {
        var ca = try OneAuthority(featureLevel: 8)
        let current = try ca.list(1, revoked: [1], onHold: [2])
        try ca.add(current)
        ca.cluster.apply(RaiseFeatureLevel(9))
        if isImportedAgain { try ca.add(current) }
        #expect(try ca.rejected() == [1, 2])
        try ca.add(ca.list(2))
        try ca.add(ca.list(3, onHold: [1, 2]))
        try ca.add(ca.list(4))
        #expect(try ca.rejected() == (isImportedAgain ? [1] : [1, 2]))
    }

    @Test("importing a CRL from level 8 again does not repeat a hold that its delta CRL released")
    func releasedByDeltaAtPreviousLevel() throws {
        var ca = try OneAuthority(featureLevel: 8)
        let base = try ca.list(1, onHold: [1, 2])
        let delta = try ca.list(2, onHold: [3], base: 1, removed: [1])
        try ca.add(base, delta)
        ca.cluster.apply(RaiseFeatureLevel(9))
        for file in [[base], [delta], [base, delta]] {
            try ca.cluster.importFile(file, of: ca.certificate)
            #expect(try ca.rejected() == [2, 3])
        }
        try ca.add(ca.list(3))
        #expect(try ca.rejected() == [])
    }

    @Test("a CRL from level 8 needs no delta CRL before its nextUpdate")
    func deadlineAfterUpgrade() throws {
        var ca = try OneAuthority(overdue: .refuse, featureLevel: 8)
        let week = OneAuthority.start...OneAuthority.start + 7 * OneAuthority.day
        let list = try ca.signer.list(number: 1, validity: week, deltaURLs: ["ldap:///CN=office"])
        try ca.add(list)
        ca.cluster.apply(RaiseFeatureLevel(9))
        try ca.add(list)
        #expect(ca.cluster.status(of: ca.certificate)?.acceptedUntil == week.upperBound)
    }

    @Test("the revocations that 0.8.0 kept for a restored CA stay revoked", arguments: [8, 9] as [Int64])
    func lostList(level: Int64) throws {
        var ca = try OneAuthority(featureLevel: 8)
        try store([PackedSerials(length: 1, bytes: [1, 2, 3])], number: 5, in: &ca)
        try store([PackedSerials(length: 1, bytes: [3])], number: 1, followsRestore: true, in: &ca)
        #expect(ca.cluster.view.state.revocationLists.values.contains { $0.state == .lost })
        if level == 9 { ca.cluster.apply(RaiseFeatureLevel(9)) }
        try ca.add(ca.list(2, onHold: [2]))
        try ca.add(ca.list(3))
        #expect(try ca.rejected() == (level == 9 ? [1, 2, 3] : [1, 2]))
        #expect(ca.cluster.view.state.revocationLists.count == (level == 9 ? 1 : 2))
    }

    /// Writes the log entries of an import by 0.8.0.
    private func store(_ serials: [PackedSerials], number: Int, followsRestore: Bool = false, in ca: inout OneAuthority)
        throws
    {
        var contents = try RevocationList(ca.list(number), issuer: ca.certificate).contents
        contents.count = Int64(serials.serialCount)
        contents.followsRestore = followsRestore
        let begun = ca.cluster.apply(BeginRevocationList(authority: ca.certificate.fingerprint, contents: contents))
        var commit = CommitRevocationList(id: try #require(begun))
        if followsRestore { commit.retainedFor = ca.certificate.issuerIdentity.text }
        for chunk in RevocationListParts.whole(serials, asList: commit.id) { ca.cluster.apply(chunk) }
        ca.cluster.apply(commit)
    }
}
