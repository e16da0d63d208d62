import Cluster
import Commands
import EventLoop
import Notation

/// Lets root restore into the data directory of a wiped member, which still belongs to the service's user.
enum BorrowedDirectory {
    /// Runs `work`, and then gives the directory and its files to their earlier owner.
    static func using(_ path: String, _ work: () throws(CommandFailure) -> Void) throws(CommandFailure) {
        guard Terminal.userID == 0, let owner: UInt32 = Terminal.owner(of: path), owner != 0 else {
            try Offline.checkOwner(of: path, "snapshot restore")
            return try work()
        }
        let user: String = ShellWord.quoted(Terminal.userName(of: owner))
        guard !DataDirectory.holdsMember(path) else {
            throw .refused(
                "\(path) already contains a member; stop it and export its changes, and then run: "
                    + "sudo -u \(user) credence member wipe --data \(ShellWord.quoted(path))")
        }
        let directory: String = ShellWord.quoted(FilePaths.absolute(path) + "/.")
        let contents: String = "find \(directory) -name lost+found -prune -o"
        let giveBack: String = "\(contents) -exec chown -h \(owner) {} +"
        // The owner must not redirect root's writes through a link.
        let take: String = "\(contents) -exec chown -h 0 {} + && test -z \"$(\(contents) -type l -print)\""
        do throws(CommandFailure) {
            guard ShellCommand.run(take) == .succeeded else {
                throw .refused("root cannot take over \(path), or it contains a symbolic link; move the directory away")
            }
            try work()
        } catch {
            _ = ShellCommand.run(giveBack)
            throw error
        }
        guard ShellCommand.run(giveBack) == .succeeded else {
            throw .refused("the backup was restored, but its files belong to root; run: \(giveBack)")
        }
    }
}
