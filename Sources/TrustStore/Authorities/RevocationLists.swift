import HashTreeCollections
import Notation
package import Raft

/// What a CRL says of itself.
package struct RevocationListContents: Sendable, Equatable, Record {
    /// Lower hexadecimal without leading zeros; nil when the authority does not number its lists.
    package var number: String?
    /// Unix seconds.
    package var thisUpdateAt: Int64 = 0
    package var nextUpdateAt: Int64 = 0
    /// SHA-256 of its DER.
    package var hash: [UInt8] = []
    /// Serial numbers in it.
    package var count: Int64 = 0
    /// It says nothing of the authority's CAs.
    package var isForUsersOnly = false
    /// URLs where it is published. Of a certificate that names others it says nothing: its issuer keeps several lists.
    package var points: [String] = []

    package static let pointsMax = 16
    package static let pointBytesMax = 1_024
    package static let numberDigitsMax = 40

    init() {}

    package init(
        number: String?, thisUpdateAt: Int64, nextUpdateAt: Int64, hash: [UInt8], count: Int64,
        isForUsersOnly: Bool = false, points: [String] = []
    ) {
        self.number = number
        self.thisUpdateAt = thisUpdateAt
        self.nextUpdateAt = nextUpdateAt
        self.hash = hash
        self.count = count
        self.isForUsersOnly = isForUsersOnly
        self.points = points
    }

    /// Members of before feature level 2 know no lists but those that speak of all that their issuer issued.
    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("number", &number, shown: true)
        visit("this_update_at", &thisUpdateAt, .time)
        visit("next_update_at", &nextUpdateAt, .time)
        visit("hash", &hash, .hash)
        visit("count", &count, .range(0...Int64(StateLimits.revokedSerialsMax)), shown: true)
        visit("users_only", &isForUsersOnly, absent: false, since: 2)
        visit("points", &points, absent: [], since: 2)
    }

    func checkWhole() throws(CommandRefusal) {
        if let number {
            let isHex = number.utf8.allSatisfy { (0x30...0x39).contains($0) || (0x61...0x66).contains($0) }
            guard isHex, (1...Self.numberDigitsMax).contains(number.utf8.count),
                number == "0" || number.utf8.first != 0x30
            else {
                throw .invalid(
                    "number", "must be 1 to \(Self.numberDigitsMax) lower hexadecimal digits without leading zeros")
            }
        }
        guard points.count <= Self.pointsMax, points.allSatisfy({ (1...Self.pointBytesMax).contains($0.utf8.count) })
        else {
            throw .invalid("points", "must be at most \(Self.pointsMax) texts of 1 to \(Self.pointBytesMax) bytes")
        }
    }

    /// Whether it may take the place of `other`: an older list would bring revoked certificates back.
    package func mayFollow(_ other: RevocationListContents) -> Bool {
        guard thisUpdateAt >= other.thisUpdateAt else { return false }
        guard let former = other.number else { return true }
        guard let number else { return false }
        let (new, old) = (Array(number.utf8), Array(former.utf8))
        return new.count != old.count ? new.count > old.count : !new.lexicographicallyPrecedes(old)
    }
}

/// What is known of one CRL besides its serial numbers. It comes in many entries of the log: until the last one says that
/// it is whole, the one before it stays in force.
package struct RevocationListRecord: Sendable, Equatable {
    /// The entry that began it, which names it.
    package var index = LogIndex.zero
    /// Of the authority that signed it.
    package var authority = ""
    package var contents = RevocationListContents()
    package var isInForce = false
    /// The last entry that was about it.
    package var changedAt: Int64 = 0
    package var createdBy = ""

    package var id: String { Self.id(index) }

    package static func id(_ index: LogIndex) -> String { Hex.digits(index.rawValue) }
}

extension RevocationListRecord: TableRow {
    static let collection = StateCollection("revocation_lists")
    static var table: WritableKeyPath<TrustState, TreeDictionary<String, RevocationListRecord>>? { \.revocationLists }
    var key: String { id }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("index", &index)
        visit("authority", &authority)
        visit("contents", &contents)
        visit("is_in_force", &isInForce)
        visit("changed_at", &changedAt)
        visit("created_by", &createdBy)
    }
}

/// Begins to store a CRL. The entry's index names it from then on.
package struct BeginRevocationList: AppliedChange {
    static let kind = ChangeKind("begin_revocation_list", event: "crl-begun")

    /// Fingerprint.
    package var authority = ""
    package var contents = RevocationListContents()

    init() {}

    package init(authority: String, contents: RevocationListContents) {
        self.authority = authority
        self.contents = contents
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("authority", &authority, .fingerprint, shown: true)
        visit("contents", &contents)
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("authorities", authority) }

    /// One list of an authority is on its way at a time: a new one takes the place of one that was given up.
    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        guard step.state.authorities[authority] != nil else { throw RemoveAuthority.noSuchAuthority }
        try step.checkFollows(contents, of: authority)
        step.forgetLists { $0.authority == authority && !$0.isInForce }
        let held = step.state.revocationLists.values.reduce(0) { $0 + $1.contents.count }
        guard held + contents.count <= Int64(StateLimits.revokedSerialsTotalMax) else {
            throw CommandRefusal(
                .limitReached,
                "the lists held, and those on their way, may have \(StateLimits.revokedSerialsTotalMax) serial numbers together"
            )
        }
        step.put(
            RevocationListRecord(
                index: step.index, authority: authority, contents: contents, changedAt: step.now, createdBy: step.author
            ))
        return step.done(RevocationListRecord.id(step.index))
    }
}

/// Some of the serial numbers of one CRL: all of one length, packed and strictly ascending. As a change it adds them to a list that
/// is on its way.
package struct RevokedSerialsRecord: AppliedChange {
    static let kind = ChangeKind("add_revoked_serials", event: "crl-continued")

    /// Of the list.
    package var list = ""
    /// From 0, without gaps.
    package var sequence: Int64 = 0
    /// Octets of each.
    private var octets: Int64 = 1
    package var bytes: [UInt8] = []

    package static let lengthMax = 20

    init() {}

    package init(list: String, sequence: Int64, length: Int, bytes: [UInt8]) {
        self.list = list
        self.sequence = sequence
        octets = Int64(length)
        self.bytes = bytes
    }

    package var length: Int { Int(octets) }
    package var count: Int { length > 0 ? bytes.count / length : 0 }

    func serial(at position: Int) -> ArraySlice<UInt8> { bytes[position * length..<(position + 1) * length] }

    /// Whether all of it, and the first after `other`'s last, is in order: by length, then by octets.
    func follows(_ other: RevokedSerialsRecord?) -> Bool {
        for position in 1..<max(1, count)
        where !serial(at: position - 1).lexicographicallyPrecedes(serial(at: position)) { return false }
        guard let other else { return true }
        guard other.length == length else { return other.length < length }
        return other.serial(at: other.count - 1).lexicographicallyPrecedes(serial(at: 0))
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("list", &list, .key, shown: true)
        visit(
            "sequence", &sequence, .range(0...Int64(StateLimits.revokedSerialsChunksMax - 1)),
            max: StateLimits.revokedSerialsChunksMax)
        visit("length", &octets, .range(1...Int64(Self.lengthMax)), max: Self.lengthMax)
        visit("serials", &bytes, max: StateLimits.revokedSerialsBytesMax)
    }

    func checkWhole() throws(CommandRefusal) {
        guard !bytes.isEmpty, bytes.count <= StateLimits.revokedSerialsBytesMax, length > 0, bytes.count % length == 0
        else {
            throw .invalid(
                "serials", "must be 1 to \(StateLimits.revokedSerialsBytesMax) bytes, and a multiple of the length")
        }
    }

    func summarize(to writer: inout RecordWriter) { writer.put("count", Int64(count)) }

    func subject(_ result: CommandResult?) -> Subject { Subject("crls") }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        var record = try step.pendingList(list)
        let held = step.state.revokedSerials[list] ?? RevokedSerials()
        guard sequence == Int64(held.chunks.count) else {
            throw .invalid("sequence", "must be \(held.chunks.count) now")
        }
        guard follows(held.chunks.last) else { throw .invalid("serials", "must be ascending") }
        guard held.count + count <= record.contents.count else {
            throw .invalid("serials", "must be \(record.contents.count) of all chunks together")
        }
        step.put(self)
        record.changedAt = step.now
        step.put(record)
        return step.done(list)
    }
}

extension RevokedSerialsRecord: Row {
    static let collection = StateCollection("revoked_serials")
    var rowKey: String { "\(list)/\(Hex.digits(UInt64(clamping: sequence)))" }
    func put(into state: inout TrustState) { state.revokedSerials[list, default: RevokedSerials()].insert(self) }
}

/// Puts a list in force that has come whole.
package struct CommitRevocationList: AppliedChange {
    static let kind = ChangeKind("commit_revocation_list", event: "crl-updated")

    package var id = ""

    init() {}

    package init(id: String) { self.id = id }

    mutating func fields(_ visit: inout some FieldVisitor) { visit("id", &id, .key, shown: "list") }

    func subject(_ result: CommandResult?) -> Subject { Subject("crls") }

    /// From this entry on the list is in force, and the one before it is not.
    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        var list = try step.pendingList(id)
        guard (step.state.revokedSerials[id]?.count ?? 0) == list.contents.count else {
            throw .invalid("list", "has not come whole")
        }
        try step.checkFollows(list.contents, of: list.authority)
        step.forgetLists { $0.authority == list.authority && $0.isInForce }
        list.isInForce = true
        list.changedAt = step.now
        step.put(list)
        return step.done(id)
    }
}

/// One that is on its way and was given up.
package struct RemoveRevocationList: AppliedChange {
    static let kind = ChangeKind("remove_revocation_list", event: "crl-dropped")

    package var id = ""

    init() {}

    package init(id: String) { self.id = id }

    mutating func fields(_ visit: inout some FieldVisitor) { visit("id", &id, .key, shown: "list") }

    func subject(_ result: CommandResult?) -> Subject { Subject("crls") }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        _ = try step.pendingList(id)
        step.forgetLists { $0.id == id }
        return step.done(id)
    }
}

extension Step {
    /// With their serial numbers.
    mutating func forgetLists(where isGone: (RevocationListRecord) -> Bool) {
        // Sorted, because the order of a hash map differs from process to process.
        for id in state.revocationLists.values.filter(isGone).map(\.id).sorted() {
            removeSerials(ofList: id)
            remove(RevocationListRecord.self, id)
        }
    }

    fileprivate func checkFollows(_ contents: RevocationListContents, of authority: String) throws(CommandRefusal) {
        guard let held = state.revocationList(ofAuthority: authority), !contents.mayFollow(held.contents) else {
            return
        }
        throw CommandRefusal(
            .revocationListOlder,
            "the CRL is older than the one held: number \(contents.number ?? "none") (hexadecimal) and thisUpdate \(contents.thisUpdateAt), "
                + "held are number \(held.contents.number ?? "none") and \(held.contents.thisUpdateAt)")
    }

    fileprivate func pendingList(_ id: String) throws(CommandRefusal) -> RevocationListRecord {
        guard let list = state.revocationLists[id], !list.isInForce else {
            throw CommandRefusal(
                .revocationListUnknown, "no such CRL is on its way: it was replaced, given up, or is in force already")
        }
        return list
    }
}
