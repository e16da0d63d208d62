package import JOSE
import Raft

/// What one member knows about a removed member beyond the replicated state. It is stored in `lineage.json`.
package struct RemovalNote: Equatable, Sendable {
    package static let countMax: Int = 256

    let member: MemberID
    /// The entry that removed the member.
    let index: LogIndex
    /// An index that the removed member has applied if it accepts tokens, or zero if none is known.
    var appliedIndex: LogIndex = .zero
    /// True once the longest possible staleness bound has passed since the removal.
    var hasExpired: Bool = false
}

extension RemovalNote {
    package var json: JSON {
        [
            "member": .string(member.description), "index": .string(String(index.rawValue)),
            "applied_index": .string(String(appliedIndex.rawValue)), "expired": .bool(hasExpired),
        ]
    }

    package init(_ json: JSON) throws(JSONFieldError) {
        var reader = try JSONObjectReader(json, context: "removals")
        guard let member = MemberID(try reader.string("member")), let index = UInt64(try reader.string("index")),
            let applied = UInt64(try reader.string("applied_index"))
        else { throw reader.error("member", "is not a valid removal") }
        self.init(
            member: member, index: LogIndex(index), appliedIndex: LogIndex(applied),
            hasExpired: try reader.bool("expired"))
    }
}
