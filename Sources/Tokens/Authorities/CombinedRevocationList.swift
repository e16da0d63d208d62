internal import Crypto
internal import TrustStore

/// Why a delta CRL cannot be applied.
package enum DeltaRefusal: Error, Equatable, Sendable, CustomStringConvertible {
    case needsBase(number: String)
    case otherScope
    /// The CA has published a newer CRL or delta CRL.
    case outdated
    /// Its number and its time disagree about whether it is newer.
    case outOfOrder

    package var description: String {
        switch self {
        case .needsBase(let number):
            "the delta CRL needs the CA's complete CRL with number \(number) (hexadecimal) or later"
        case .otherScope: "the delta CRL has a different issuing distribution point than the complete CRL"
        case .outOfOrder: "the delta CRL's number and thisUpdate do not both follow those of the current CRL"
        case .outdated: "the delta CRL is older than the current CRL"
        }
    }
}

/// A complete CRL together with the delta CRLs that were applied to it (RFC 5280 §5.2.4).
struct CombinedRevocationList: Sendable {
    private enum Base: Sendable {
        case file([PackedSerials])
        case stored(RevokedSerials)
    }

    /// `count` does not reflect `newDelta`, because counting takes as long as the CRL is large.
    private(set) var contents: RevocationListContents
    private let base: Base
    private var newDelta: (added: [PackedSerials], removed: [PackedSerials])?

    init(_ complete: RevocationList) {
        contents = complete.contents
        base = .file(complete.serials.packed)
    }

    init(_ stored: RevocationListRecord, in state: TrustState) {
        contents = stored.contents
        base = .stored(state.serials(of: stored))
    }

    var serials: [PackedSerials] {
        let groups: [PackedSerials] =
            switch base {
            case .file(let groups): groups
            case .stored(let stored): stored.groups
            }
        guard let newDelta else { return groups }
        // A serial number that a delta CRL both revokes and removes stays revoked.
        return groups.subtracting(newDelta.removed).union(newDelta.added)
    }

    /// Keeps these serial numbers, and takes the metadata of a complete CRL that is not as new as this delta CRL.
    /// Returns nil if that CRL is newer, or is older than this complete CRL.
    func rebased(on complete: RevocationListContents) -> CombinedRevocationList? {
        guard complete.isBehindDelta(of: contents), complete.hasBase(notOlderThanThatOf: contents),
            contents.hasScope(of: complete)
        else { return nil }
        var rebased: CombinedRevocationList = self
        rebased.contents = complete
        rebased.contents.delta = contents.delta
        if complete.hash != contents.hash { rebased.contents.delta?.basis = .older }
        rebased.contents.nextUpdateAt = max(complete.nextUpdateAt, contents.delta?.nextUpdateAt ?? 0)
        return rebased
    }

    /// Both CRLs were verified with the same name and key, so their authority key identifiers are not compared.
    /// A delta CRL that is overdue is applied too, because it is still the newest information.
    func applying(_ delta: RevocationList) throws(DeltaRefusal) -> CombinedRevocationList {
        if delta.hash == contents.delta?.hash { return self }
        guard contents.hasScope(of: delta.contents) else { throw .otherScope }
        let hasLowerNumber: Bool = RevocationListContents.isNumber(delta.number, below: contents.latestNumber)
        guard let number: String = delta.number, !hasLowerNumber, delta.thisUpdateAt >= contents.latestUpdateAt else {
            let hasHigherNumber: Bool = RevocationListContents.isNumber(contents.latestNumber, below: delta.number)
            let mayBeNewer: Bool = hasHigherNumber || delta.thisUpdateAt > contents.latestUpdateAt
            throw mayBeNewer ? .outOfOrder : .outdated
        }
        guard !RevocationListContents.isNumber(contents.latestNumber, below: delta.baseNumber) else {
            throw .needsBase(number: delta.baseNumber ?? "")
        }
        var combined: CombinedRevocationList = self
        combined.contents.delta = RevocationListDelta(
            number: number, thisUpdateAt: delta.thisUpdateAt, nextUpdateAt: delta.nextUpdateAt, hash: delta.hash)
        combined.contents.delta?.basis = basis(for: delta)
        combined.contents.nextUpdateAt = max(contents.nextUpdateAt, delta.nextUpdateAt)
        // CRLs that are issued together share a number (RFC 5280 §5.2.3), so neither overrules the other.
        let mayRemove: Bool = number != contents.latestNumber
        combined.newDelta = (delta.serials.packed, mayRemove ? delta.removedSerials.packed : [])
        return combined
    }

    private func basis(for delta: RevocationList) -> RevocationListDelta.Basis {
        guard let earlier: RevocationListDelta = contents.delta else { return .complete }
        let needsNewerBase: Bool = RevocationListContents.isNumber(contents.number, below: delta.baseNumber)
        return needsNewerBase || earlier.basis == .older ? .older : .merged
    }
}

extension SerialSet {
    var packed: [PackedSerials] { groups.map { PackedSerials(length: $0.length, bytes: $0.bytes) } }
}
