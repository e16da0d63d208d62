import EventLoop
import JOSE
import Raft

/// `lineage.json`: this directory's own counter, and the newest that was seen of others. Replaced whole.
struct LineageFile: Sendable {
    static let bytesMax = 512 * 1024

    let path: String
    var record = LineageRecord()

    init(path: String, record: LineageRecord) {
        self.path = path
        self.record = record
    }

    /// A directory without the file begins at zero.
    init(path: String) throws(StartError) {
        self.path = path
        guard PrivateFile.exists(path) else { return }
        do {
            var reader = try JSONObjectReader(JSON(parsing: try PrivateFile.read(path, bytesMax: Self.bytesMax)))
            guard let counter = UInt64(try reader.string("counter")) else { throw reader.error("counter", "must be a number") }
            record.counter = counter
            record.peers = try PeerLineages(.array(try reader.array("peers", max: PeerLineages.countMax)))
            record.fenceReason = try reader.optionalString("fenced")
            record.removals = try reader.optionalArray("removals", max: RemovalNote.countMax)?.map(RemovalNote.init) ?? []
            try reader.finish()
        } catch {
            throw .fileUnreadable(path: path, reason: "\(error)")
        }
    }

    /// Durable when this returns.
    func write() throws(FileError) {
        var object: JSONObject = ["counter": .string(String(record.counter)), "peers": record.peers.json]
        object["fenced"] = record.fenceReason.map(JSON.string)
        if !record.removals.isEmpty { object["removals"] = .array(record.removals.map(\.json)) }
        try PrivateFile.writeUsingSpare(JSON.object(object).encoded(), to: path)
    }
}
