import Cluster
import Commands
import Crypto
import EventLoop
import Intake

/// The file of `init --save-ca`.
struct AuthorityOutput {
    private static let alternative: String = "credence cluster certificate --authority"

    let path: String

    /// Checks the place before anything is changed.
    init(path: String, dataDirectory: String) throws(CommandFailure) {
        let directory: String = FilePaths.directory(of: FilePaths.absolute(path))
        guard !path.isEmpty, Terminal.isWritable(directory + "/") else {
            throw .usage("--save-ca: cannot write to \(directory)/; choose a file in a writable directory")
        }
        guard !PrivateFile.exists(path + "/.") else {
            throw .usage("--save-ca: \(path) is a directory; pass a file name")
        }
        guard StoredMember(in: dataDirectory) == nil || PrivateFile.exists(path) else {
            throw .refused(
                "--save-ca needs a new member, but \(dataDirectory) has one already; omit it, and run `\(Self.alternative)`"
            )
        }
        self.path = path
    }

    /// - Parameters:
    ///   - joinToken: Its fingerprint is that of the CA that clients need. During a rotation, a new member gets the next CA.
    ///   - isNewMember: Otherwise, the CA may have been rotated since the member stored it.
    func write(from dataDirectory: String, joinToken: String?, isNewMember: Bool) throws(CommandFailure) {
        guard isNewMember else {
            return Terminal.error(
                "--save-ca wrote nothing to \(path), because the member already exists. Run `\(Self.alternative)` instead."
            )
        }
        guard let der: [UInt8] = StoredMember(in: dataDirectory)?.authority, let authority = try? Certificate(der: der)
        else { throw .refused("cannot read the cluster CA; start the member, and run `\(Self.alternative)`") }
        do throws(FileError) {
            try PrivateFile.write(Array(authority.pem.utf8), to: path, mode: 0o644)
        } catch {
            throw .refused("cannot write \(path): \(error); start the member, and run `\(Self.alternative)`")
        }
        Terminal.error("The cluster CA, which clients need to verify the members, is in \(path).")
        guard let token = joinToken.flatMap({ try? JoinToken(text: $0) }), token.fingerprint != authority.fingerprint
        else { return }
        Terminal.error("WARNING: the cluster CA is being rotated, and clients need both CAs; run `\(Self.alternative)`")
    }
}
