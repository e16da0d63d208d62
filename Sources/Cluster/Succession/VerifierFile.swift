import EventLoop
import JOSE
import Notation
import Raft
import TrustStore

/// `verifier.json`: what a verifier needs to follow a successor. It outlasts the data that the verifier deletes then.
struct VerifierFile: Equatable, Sendable {
    /// The facts about the cluster that the verifier's current data belongs to.
    struct Membership: Equatable, Sendable {
        let id: MemberID
        let history: RebuildHistory
        let testCopyID: String?
        let harmlessEdits: [ClosedRange<UInt64>]
    }

    /// A file in the data directory with the log of an earlier identity.
    struct Export: Equatable, Sendable {
        let name: String
        let history: RebuildHistory
        let lastChangeIndex: LogIndex
        /// Unix seconds.
        let keptAt: Int64

        func hasChanges(lackingIn cluster: RebuildHistory) -> Bool {
            history.commonIndex(with: cluster).map { $0 < lastChangeIndex } ?? false
        }

        /// False if a restore has read all of its changes, so that the operator has already chosen which to keep.
        func hasUnreviewedChanges(for state: TrustState) -> Bool {
            guard hasChanges(lackingIn: RebuildHistory(of: state)) else { return false }
            return history.lastIndex(readBy: state) < lastChangeIndex
        }
    }

    /// Consecutive log entries of which none took access away.
    struct CheckedEntries: Equatable, Sendable {
        let indexes: ClosedRange<LogIndex>
        /// The chain hash of the last one.
        let lastChain: [UInt8]
    }

    static let addressesMax: Int = 256
    static let exportsMax: Int = 16
    private static let bytesMax: Int = 256 * 1024

    var membership: Membership?
    /// Where the verifier has expected its cluster. The most recent address comes first.
    private(set) var addresses: [String] = []
    /// The newest comes first.
    var predecessors: [Predecessor] = []
    /// The oldest comes first.
    var exports: [Export] = []
    var checkedEntries: CheckedEntries?

    static func path(in directory: String) -> String { directory + "/verifier.json" }

    /// A missing or damaged file counts as empty.
    static func read(in directory: String) -> VerifierFile {
        guard let bytes = try? PrivateFile.read(path(in: directory), bytesMax: bytesMax),
            let json = try? JSON(parsing: bytes)
        else { return VerifierFile() }
        return VerifierFile(json: json)
    }

    func write(in directory: String) throws(FileError) {
        try PrivateFile.store(json.encoded(), at: Self.path(in: directory), replacing: true)
    }

    /// Moves these addresses to the front.
    mutating func remember(_ recent: [String]) {
        var seen: Set<String> = []
        let distinct: [String] = (recent + addresses).filter { MemberAddress.isValid($0) && seen.insert($0).inserted }
        addresses = Array(distinct.prefix(Self.addressesMax))
    }
}

extension VerifierFile {
    /// Leaves out each part that it cannot read.
    init(json: JSON) {
        self.init()
        remember(Self.strings(json["addresses"]))
        predecessors = Self.strings(json["predecessors"]).prefix(Predecessor.countMax).compactMap(Predecessor.init)
        exports = (json["exports"]?.arrayValue ?? []).compactMap(Self.export)
        checkedEntries = Self.checkedEntries(json)
        guard let id = json["member_id"]?.stringValue.flatMap({ MemberID($0) }),
            let history = RebuildHistory(texts: Self.strings(json["rebuilds"]))
        else { return }
        membership = Membership(
            id: id, history: history, testCopyID: json["test_copy"]?.stringValue,
            harmlessEdits: Self.strings(json["harmless_edits"]).compactMap(Self.range))
    }

    var json: JSON {
        var object: JSONObject = [
            "addresses": .strings(addresses), "predecessors": .strings(predecessors.map(\.text)),
            "exports": .array(exports.map(Self.json)),
        ]
        if let checkedEntries {
            let indexes: ClosedRange<LogIndex> = checkedEntries.indexes
            object["checked_entries"] = .string("\(indexes.lowerBound.rawValue)-\(indexes.upperBound.rawValue)")
            object["checked_chain"] = .string(Base64URL.encode(checkedEntries.lastChain))
        }
        guard let membership else { return .object(object) }
        object["member_id"] = .string(membership.id.description)
        object["rebuilds"] = .strings(membership.history.texts)
        object["test_copy"] = membership.testCopyID.map(JSON.string)
        object["harmless_edits"] = .strings(membership.harmlessEdits.map { "\($0.lowerBound)-\($0.upperBound)" })
        return .object(object)
    }

    private static func strings(_ json: JSON?) -> [String] { json?.arrayValue?.compactMap(\.stringValue) ?? [] }

    private static func range(_ text: String) -> ClosedRange<UInt64>? {
        let bounds: [UInt64] = text.split(separator: "-").compactMap { UInt64($0) }
        guard bounds.count == 2, bounds[0] <= bounds[1] else { return nil }
        return bounds[0]...bounds[1]
    }

    private static func checkedEntries(_ json: JSON) -> CheckedEntries? {
        guard let indexes = json["checked_entries"]?.stringValue.flatMap(range),
            let chain = json["checked_chain"]?.stringValue.flatMap({ Base64URL.decode($0) })
        else { return nil }
        return CheckedEntries(indexes: LogIndex(indexes.lowerBound)...LogIndex(indexes.upperBound), lastChain: chain)
    }

    private static func export(_ json: JSON) -> Export? {
        guard let name = json["name"]?.stringValue, name.hasSuffix(LogExport.suffix), !name.contains("/"),
            let history = RebuildHistory(texts: strings(json["rebuilds"])),
            let index = json["last_change"]?.integerValue.flatMap({ UInt64(exactly: $0) }),
            let keptAt = json["kept_at"]?.integerValue
        else { return nil }
        return Export(name: name, history: history, lastChangeIndex: LogIndex(index), keptAt: keptAt)
    }

    private static func json(_ export: Export) -> JSON {
        [
            "name": .string(export.name), "rebuilds": .strings(export.history.texts),
            "last_change": .integer(Int64(clamping: export.lastChangeIndex.rawValue)),
            "kept_at": .integer(export.keptAt),
        ]
    }
}
