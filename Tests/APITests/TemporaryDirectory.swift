import FoundationEssentials

enum TemporaryDirectory {
    /// For members' data: in memory, where the machine has room. A member refuses changes while its disk keeps it waiting, and that
    /// depends on what other tests write.
    static var undisturbed: String {
        let free = (try? FileManager.default.attributesOfFileSystem(forPath: "/dev/shm"))?[.systemFreeSize] as? UInt64
        return free ?? 0 > 8 << 30 ? "/dev/shm" : "/tmp"
    }

    static func remove(_ path: String) {
        try? FileManager.default.removeItem(atPath: path)
    }
}
