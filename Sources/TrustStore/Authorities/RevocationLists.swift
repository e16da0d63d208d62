import HashTreeCollections
import Notation
package import Raft

/// The metadata of a CRL.
package struct RevocationListContents: Sendable, Equatable, Record {
    /// The CRL number in lowercase hexadecimal without leading zeros. Nil if the CA does not number its CRLs.
    package var number: String?
    /// Unix seconds.
    package var thisUpdateAt: Int64 = 0
    package var nextUpdateAt: Int64 = 0
    /// SHA-256 of its DER.
    package var hash: [UInt8] = []
    /// The number of serial numbers in the CRL.
    package var count: Int64 = 0
    /// True if the CRL covers only end-entity certificates and not subordinate CAs.
    package var isForUsersOnly = false
    /// The URLs of the CRL's distribution points. The CRL does not cover a certificate that names only other
    /// distribution points, because its issuer then maintains several CRLs.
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

    /// Members below feature level 2 support only CRLs that cover all certificates of their issuer.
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

    /// Whether this CRL may replace `other`. An older CRL would make revoked certificates valid again.
    package func mayFollow(_ other: RevocationListContents) -> Bool {
        guard thisUpdateAt >= other.thisUpdateAt else { return false }
        guard let former = other.number else { return true }
        guard let number else { return false }
        let new = Array(number.utf8)
        let old = Array(former.utf8)
        return new.count != old.count ? new.count > old.count : !new.lexicographicallyPrecedes(old)
    }
}

/// A stored CRL, without its serial numbers. A CRL is uploaded in many log entries. The previous CRL stays in effect
/// until the last entry commits the new one.
package struct RevocationListRecord: Sendable, Equatable {
    /// The index of the log entry that began the upload. It identifies the CRL.
    package var index = LogIndex.zero
    /// The fingerprint of the CA that signed the CRL.
    package var authority = ""
    package var contents = RevocationListContents()
    package var isInForce = false
    /// The time of the last log entry that changed this CRL.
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

/// Begins the upload of a CRL. The index of this log entry becomes the CRL's ID.
package struct BeginRevocationList: AppliedChange {
    static let kind = ChangeKind("begin_revocation_list", event: "crl-begun")
    var facts: ChangeFacts { .neutral }

    /// The fingerprint of the CA.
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

    /// A CA has at most one upload in progress. A new upload replaces an abandoned one.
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

/// A chunk of the serial numbers of one CRL. They all have the same length, and are packed in strictly ascending order.
/// The type is also the change that appends the chunk to an upload in progress.
package struct RevokedSerialsRecord: AppliedChange {
    static let kind = ChangeKind("add_revoked_serials", event: "crl-continued")
    var facts: ChangeFacts { .neutral }

    /// The ID of the CRL.
    package var list = ""
    /// The chunk number. Chunks are numbered from 0 without gaps.
    package var sequence: Int64 = 0
    /// The length of each serial number in bytes.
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

    /// Whether the serial numbers ascend and follow the last one of `other`. They are ordered by length, then by bytes.
    func follows(_ other: RevokedSerialsRecord?) -> Bool {
        guard PackedSerials(length: length, bytes: bytes).isAscending else { return false }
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

/// Activates a CRL whose upload is complete.
package struct CommitRevocationList: AppliedChange {
    static let kind = ChangeKind("commit_revocation_list", event: "crl-updated")
    var facts: ChangeFacts { ChangeFacts(access: .edited(narrows: narrows), trust: .unchanged) }

    package var id = ""

    init() {}

    package init(id: String) { self.id = id }

    mutating func fields(_ visit: inout some FieldVisitor) { visit("id", &id, .key, shown: "list") }

    private func narrows(from before: TrustState, to after: TrustState) -> Bool {
        before.authorities.keys.contains {
            before.revocationList(ofAuthority: $0) != after.revocationList(ofAuthority: $0)
        }
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("crls") }

    /// The new CRL replaces the previous one atomically, at this log entry.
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

/// Removes an abandoned upload.
package struct RemoveRevocationList: AppliedChange {
    static let kind = ChangeKind("remove_revocation_list", event: "crl-dropped")
    var facts: ChangeFacts { ChangeFacts(access: .kept, trust: .added) }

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
    /// Removes the matching CRLs and their serial numbers.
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

    func pendingList(_ id: String) throws(CommandRefusal) -> RevocationListRecord {
        guard let list = state.revocationLists[id], !list.isInForce else {
            throw CommandRefusal(
                .revocationListUnknown, "no such CRL is on its way: it was replaced, given up, or is in force already")
        }
        return list
    }
}
