/// The serial numbers that one CA has revoked, divided by what can happen to them later.
///
/// A list stores them as one sorted set. A serial number that is not in `revoked` is stored in *marked* form: a mark, its
/// length, and its bytes with zeros after them. No real serial number is that long.
package struct RevocationSet: Sendable, Equatable {
    /// The length of a marked serial number in bytes.
    static let markedLength: Int = RevokedSerialsRecord.lengthMax + 2
    /// The mark of a hold is one more than the position of its CRL.
    private static let compromiseMark: Int = 0

    package var revoked: [PackedSerials] = []
    /// Revoked because the key is compromised.
    package var compromised: [PackedSerials] = []
    /// For each of `RevocationListRecord.crls`, the holds that its successor can release.
    package var holds: [[PackedSerials]] = []

    package init() {}

    /// - Parameter crlCount: A hold whose CRL does not exist counts as revoked.
    package init(stored groups: [PackedSerials], crlCount: Int) {
        revoked = groups.filter { $0.length != Self.markedLength }
        var byMark: [[PackedSerials]] = Array(repeating: [], count: Int(UInt8.max) + 1)
        for group in groups where group.length == Self.markedLength {
            for start in stride(from: 0, to: group.bytes.count, by: Self.markedLength) {
                let mark: Int = Int(group.bytes[start])
                let length: Int = min(max(1, Int(group.bytes[start + 1])), RevokedSerialsRecord.lengthMax)
                if byMark[mark].last?.length != length { byMark[mark].append(PackedSerials(length: length)) }
                byMark[mark][byMark[mark].count - 1].append(group.bytes[start + 2..<start + 2 + length])
            }
        }
        compromised = byMark[Self.compromiseMark]
        holds = Array(byMark.dropFirst().prefix(crlCount))
        revoked = byMark.dropFirst(1 + crlCount).reduce(revoked) { $0.union($1) }
    }

    /// Every serial number, without marks.
    package var all: [PackedSerials] { holds.reduce(revoked.union(compromised)) { $0.union($1) } }

    /// The stored form. Each serial number has only its most lasting reason, but a hold can be in several CRLs.
    package var stored: [PackedSerials] {
        let lasting: [PackedSerials] = revoked.subtracting(compromised)
        let byMark: [[PackedSerials]] = [compromised] + holds.map { $0.subtracting(lasting).subtracting(compromised) }
        var marked = PackedSerials(length: Self.markedLength)
        for (mark, groups) in byMark.enumerated() {
            for group in groups {
                var entry: [UInt8] = Self.marked(Array(repeating: 0, count: group.length), mark)
                for position in 0..<group.count {
                    entry.replaceSubrange(2..<2 + group.length, with: group.serial(at: position))
                    marked.append(entry[...])
                }
            }
        }
        return marked.count == 0 ? lasting : lasting + [marked]
    }

    fileprivate static func marked(_ serial: [UInt8], _ mark: Int = compromiseMark) -> [UInt8] {
        let padding: [UInt8] = Array(repeating: 0, count: max(0, RevokedSerialsRecord.lengthMax - serial.count))
        return [UInt8(clamping: mark), UInt8(clamping: serial.count)] + serial + padding
    }
}

extension TrustState {
    /// The time that this takes grows with the list, so it must not run on a loop.
    package func revocations(in list: RevocationListRecord) -> RevocationSet {
        RevocationSet(stored: serials(of: list).groups, crlCount: list.crls.count)
    }

    /// Whether the list revokes this serial number, for any reason.
    package func isListed(_ serial: [UInt8], in list: RevocationListRecord) -> Bool {
        let stored: RevokedSerials = serials(of: list)
        if stored.contains(serial) { return true }
        guard stored.mayContain(length: RevocationSet.markedLength) else { return false }
        return (0...list.crls.count).contains { stored.contains(RevocationSet.marked(serial, $0)) }
    }

    package func isListedAsCompromised(_ serial: [UInt8], in list: RevocationListRecord) -> Bool {
        serials(of: list).contains(RevocationSet.marked(serial))
    }
}
