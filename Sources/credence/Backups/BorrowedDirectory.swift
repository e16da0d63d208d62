import Cluster
import Commands
import EventLoop
import Notation

/// Lets root restore into the data directory of a wiped member, which still belongs to the service's user.
///
/// Root owns the directory during the restore, so that the user cannot redirect its writes through a link.
struct BorrowedDirectory {
    /// This file has the user's ID, so that a restore that was interrupted can be repeated.
    private static let markName: String = "borrowed"
    private static let markBytesMax: Int = 16
    /// The first admin token is saved in the directory.
    private static let leftoverNames: Set<String> = [
        markName, MemberOptions.adminTokenFileName, "lock", "snapshots", "lost+found",
    ]

    private let path: String
    private let owner: UInt32

    /// Runs `work`, and then gives the directory and the new member's files to the earlier owner.
    static func using(_ path: String, _ work: () throws(CommandFailure) -> Void) throws(CommandFailure) {
        var borrowed: BorrowedDirectory? = resumed(path)
        if borrowed == nil { borrowed = try taken(path) }
        guard let directory = borrowed else {
            try Offline.checkOwner(of: path, "snapshot restore")
            return try work()
        }
        do throws(CommandFailure) {
            try work()
        } catch {
            _ = ShellCommand.run(directory.commandToGiveBack)
            throw error
        }
        guard ShellCommand.run(directory.commandToGiveBack) == .succeeded else {
            throw .refused("the backup was restored, but its files belong to root; run: \(directory.commandToGiveBack)")
        }
    }

    private static func resumed(_ path: String) -> BorrowedDirectory? {
        let mark: String = "\(path)/\(markName)"
        let owners: [UInt32?] = [Terminal.userID, Terminal.owner(of: path), Terminal.owner(of: mark)]
        guard owners == [0, 0, 0], !PrivateFile.isLink(mark),
            let bytes: [UInt8] = try? PrivateFile.read(mark, bytesMax: markBytesMax)
        else { return nil }
        // Another restore may still be running.
        guard let lock = try? ProcessLock.acquire(directory: path) else { return nil }
        lock.release()
        return UInt32(String(decoding: bytes, as: UTF8.self)).map { BorrowedDirectory(path: path, owner: $0) }
    }

    /// Nil unless root runs the command, and another user owns the directory.
    private static func taken(_ path: String) throws(CommandFailure) -> BorrowedDirectory? {
        guard Terminal.userID == 0, let owner: UInt32 = Terminal.owner(of: path), owner != 0 else { return nil }
        try checkIsWiped(path, user: Terminal.userName(of: owner))
        do throws(FileError) {
            try PrivateFile.write(Array("\(owner)".utf8), to: "\(path)/\(markName)")
        } catch {
            throw .refused("cannot write to \(path): \(error)")
        }
        guard Terminal.takeOwnership(of: path) else {
            try? PrivateFile.remove("\(path)/\(markName)")
            throw .refused("root cannot become the owner of \(path); move the directory away")
        }
        return BorrowedDirectory(path: path, owner: owner)
    }

    private static func checkIsWiped(_ path: String, user: String) throws(CommandFailure) {
        if StoredMember.isBeingRestored(in: path) { return }
        guard !DataDirectory.holdsMember(path) else {
            throw .refused(
                "\(path) already contains a member; stop it and export its changes, and then run: "
                    + "sudo -u \(ShellWord.quoted(user)) credence member wipe --data \(ShellWord.quoted(path))")
        }
        let names: [String]
        do throws(FileError) {
            names = try SharedDirectory.fileNames(in: path) + SharedDirectory.directoryNames(in: path)
        } catch {
            throw .refused(error.description)
        }
        func isLeftByWipe(_ name: String) -> Bool {
            leftoverNames.contains(name) || name.hasSuffix(LogExport.suffix) || name.hasPrefix(Wiping.keptLogPrefix)
        }
        guard let other = names.first(where: { !isLeftByWipe($0) }) else { return }
        throw .refused(
            "\(path) is owned by \(user), and contains \(Table.printable(other)); "
                + "choose another data directory, or move the other files out of it")
    }

    /// The directory comes last, so that the user cannot add a file before the others have been changed.
    private var commandToGiveBack: String {
        let directory: String = ShellWord.quoted(FilePaths.absolute(path) + "/.")
        let files: String =
            "find \(directory) -maxdepth 1 -type f -user 0 -exec chown -h \(owner):$(stat -c %g \(directory)) {} +"
        return "\(files) && chown \(owner) \(directory) && rm -f \(directory)/\(Self.markName)"
    }
}
