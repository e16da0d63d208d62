import EventLoop
import JOSE
import Raft

/// `rejoin.json`: the join token of a successor. It exists from before a verifier deletes its data until it has joined.
struct RejoinFile {
    /// The member whose data must be deleted first.
    let previousID: MemberID
    let token: String

    static func path(in directory: String) -> String { directory + "/rejoin.json" }

    /// Nil if the file is missing or damaged. A verifier that still has its data then requests another token.
    static func read(in directory: String) -> RejoinFile? {
        guard let bytes = try? PrivateFile.read(path(in: directory), bytesMax: SuccessorSearch.responseBytesMax),
            let json = try? JSON(parsing: bytes), let id = json["previous_id"]?.stringValue.flatMap({ MemberID($0) }),
            let token = json["token"]?.stringValue
        else { return nil }
        return RejoinFile(previousID: id, token: token)
    }

    func write(in directory: String) throws(FileError) {
        let json: JSON = ["previous_id": .string(previousID.description), "token": .string(token)]
        try PrivateFile.write(json.encoded(), to: Self.path(in: directory))
    }
}
