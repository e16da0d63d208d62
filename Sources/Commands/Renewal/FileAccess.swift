internal import CLinux
internal import Glibc

/// Gives a new file the owner, mode and extended attributes of another. The attributes include the ACL and the SELinux
/// label.
enum FileAccess {
    /// The kernel's limit for a value, and for the list of names.
    private static let attributeBytesMax: Int = 64 << 10
    private static let aclName: String = "system.posix_acl_access"
    /// These describe the old content, so they would be wrong for the new content.
    private static let contentNames: Set<String> = ["security.ima", "security.evm", "security.capability"]

    /// If `model` does not exist, the file stays private. When root runs this, the directory's owner may then become
    /// its owner.
    ///
    /// - Parameter file: A private file that this process has just created.
    static func copy(from model: FileLocation, to file: Int32) throws(CommandFailure) {
        let original: Int32 = model.open(O_RDONLY)
        if original < 0, errno == ENOENT { return giveToOwner(ofDirectory: model.directoryStatus, file) }
        guard original >= 0 else { throw .system("read", model.path) }
        defer { close(original) }
        var wanted = stat()
        var actual = stat()
        guard unsafe fstat(original, &wanted) == 0, unsafe fstat(file, &actual) == 0 else {
            throw .system("read", model.path)
        }
        // The owner comes first. Otherwise the mode and the ACL would briefly apply to the wrong group.
        let hasSameOwner = actual.st_uid == wanted.st_uid && actual.st_gid == wanted.st_gid
        guard hasSameOwner || fchown(file, wanted.st_uid, wanted.st_gid) == 0 else {
            throw .system(
                "keep the owner and group of", model.path,
                advice: "run the command as root, or make the file yours with chown")
        }
        try copyAttributes(from: original, at: model.path, to: file)
        // Some file systems have one mode for all files, and reject every change.
        guard fchmod(file, wanted.st_mode & 0o7777) == 0 || actual.st_mode == wanted.st_mode else {
            throw .system("keep the mode of", model.path)
        }
    }

    private static func copyAttributes(from original: Int32, at path: String, to file: Int32) throws(CommandFailure) {
        // The file may have inherited the directory's default ACL.
        if value(of: aclName, in: file) != nil, unsafe fremovexattr(file, aclName) != 0 {
            throw .system("keep the ACL of", path)
        }
        guard let names = attributeNames(of: original) else { throw .system("read the attributes of", path) }
        // An ACL can take away the write permission that setting other attributes needs, so it comes last.
        let ordered = names.filter { $0 != aclName } + names.filter { $0 == aclName }
        for name in ordered where !contentNames.contains(name) {
            guard let bytes = value(of: name, in: original), set(name, to: bytes, in: file) else {
                throw .system(name == aclName ? "keep the ACL of" : "keep the attribute \(name) of", path)
            }
        }
    }

    /// A file that root creates in a user's directory goes to that user, who could otherwise never renew it. Anyone can
    /// use a directory such as /tmp, so its owner gets nothing.
    private static func giveToOwner(ofDirectory directory: stat, _ file: Int32) {
        guard geteuid() == 0, directory.st_uid != 0, directory.st_mode & S_IWOTH == 0 else { return }
        _ = fchown(file, directory.st_uid, directory.st_gid)
    }

    private static func attributeNames(of file: Int32) -> [String]? {
        var list = [CChar](repeating: 0, count: attributeBytesMax)
        let count: Int = unsafe flistxattr(file, &list, attributeBytesMax)
        guard count >= 0 else { return errno == EOPNOTSUPP ? [] : nil }
        return list.prefix(count).split(separator: 0).map {
            String(decoding: $0.map(UInt8.init(bitPattern:)), as: UTF8.self)
        }
    }

    private static func value(of name: String, in file: Int32) -> [UInt8]? {
        var bytes = [UInt8](repeating: 0, count: attributeBytesMax)
        let count: Int = unsafe fgetxattr(file, name, &bytes, attributeBytesMax)
        return count < 0 ? nil : Array(bytes.prefix(count))
    }

    /// A process may be forbidden to set a label, even to the value that the file already has.
    private static func set(_ name: String, to bytes: [UInt8], in file: Int32) -> Bool {
        if value(of: name, in: file) == bytes { return true }
        return unsafe fsetxattr(file, name, bytes, bytes.count, 0) == 0
    }
}
