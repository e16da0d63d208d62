import EventLoop
import JOSE
import Raft
import TrustStore

/// `uses.json`: the uses of credentials that were not in the log when the member stopped. It has no secrets.
struct UseFile {
    /// Enough for every credential that a cluster can store, with IDs of the maximum length.
    static let bytesMax: Int = 64 << 20

    let path: String
    /// Earlier releases leave the file behind when they wipe a directory, so the file names the member that wrote it.
    let member: MemberID

    /// Returns no uses if there is no file, or if another member wrote it.
    func read() throws -> [UsedCredential: UTCDay] {
        guard PrivateFile.exists(path) else { return [:] }
        var reader = try JSONObjectReader(JSON(parsing: try PrivateFile.read(path, bytesMax: Self.bytesMax)))
        guard try reader.string("member_id") == member.description else { return [:] }
        var uses: [UsedCredential: UTCDay] = [:]
        for entry in try reader.array("uses", max: Self.bytesMax) {
            guard let fields: [JSON] = entry.arrayValue, fields.count == 3,
                let kindCode: Int64 = fields[0].integerValue,
                let id: String = fields[1].stringValue,
                let dayText: String = fields[2].stringValue, let day = UTCDay(dayText)
            else { throw reader.error("uses", "must list a kind, an ID and a day for each use") }
            // A later release may have written kinds that this one does not know.
            guard let kind = UInt8(exactly: kindCode).flatMap(UsedCredential.Kind.init(rawValue:)) else { continue }
            uses[UsedCredential(kind, id)] = day
        }
        return uses
    }

    /// Replaces the file durably, or removes it if there are no uses.
    func write(_ uses: [UsedCredential: UTCDay]) throws(FileError) {
        guard !uses.isEmpty else {
            if PrivateFile.exists(path) { try PrivateFile.remove(path) }
            return
        }
        let entries: [JSON] = uses.map { credential, day in
            .array([.integer(Int64(credential.kind.rawValue)), .string(credential.id), .string(day.description)])
        }
        let json: JSON = ["member_id": .string(member.description), "uses": .array(entries)]
        try PrivateFile.store(json.encoded(), at: path, replacing: true)
    }
}
