package import EventLoop
import Intake
import JOSE
import Probing
import Raft

/// What `member.json` says about a member that has created or joined a cluster. It is read without the directory's lock.
package struct StoredMember: Sendable {
    private let directory: String
    private let file: MemberFile

    /// Returns nil if the directory has no such member, or if the file cannot be read.
    package init?(in directory: String) {
        guard let file: MemberFile = Self.file(in: directory), file.phase == .ready else { return nil }
        self.directory = directory
        self.file = file
    }

    /// Whether the directory has the files of an unfinished restore, which the next restore replaces.
    package static func isBeingRestored(in directory: String) -> Bool { file(in: directory)?.phase == .restoring }

    private static func file(in directory: String) -> MemberFile? {
        let bytes: [UInt8]? = try? PrivateFile.read(directory + "/member.json", bytesMax: MemberFile.bytesMax)
        return bytes.flatMap { try? MemberFile(JSON(parsing: $0)) }
    }

    package var name: String { file.name }

    /// False if it has created, restored or recovered its cluster.
    package var hasJoined: Bool { !file.peers.isEmpty }

    /// The cluster CA at the time of the bootstrap or the join, in DER.
    package var authority: [UInt8]? { file.caCertificate }

    /// Whether this member is running at the address.
    package func responds(at address: String, on loop: EventLoop) async -> Bool {
        await AddressProbe(loop: loop, timeout: MemberStart.probeTimeout).finds(
            file.memberID.description, at: [address])
    }

    /// Whether the token has this member's name, and the token's cluster confirms that this member belongs to it.
    package func hasJoined(with text: String, on loop: EventLoop) async -> Bool {
        guard hasJoined, let token = try? JoinToken(text: text), RepeatedJoin.hasOwnName(token, file: file) else {
            return false
        }
        return await MembershipQuery.isMember(file.memberID, ofClusterOf: token, on: loop) == true
    }

    /// Throws if the token is for a member with another name. The start reports a malformed token.
    package func checkName(inJoinToken text: String) throws(StartError) {
        guard let token = try? JoinToken(text: text), !RepeatedJoin.hasOwnName(token, file: file) else { return }
        throw .otherMember(name: file.name, path: directory, tokenName: token.serverName)
    }
}
