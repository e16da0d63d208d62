import Foundation

/// A file system of its own for one member, small enough to be filled. They differ in what they do when they are full.
enum SmallDisk: String, CaseIterable {
    case ext4, btrfs, tmpfs

    /// As btrfs wants it, and the reserve and the log of a run fit.
    private static let mebibytes = 256

    /// - Returns: the one that is mounted; tmpfs where this machine cannot make the other.
    static func mount(at path: String, _ wanted: SmallDisk) throws -> SmallDisk {
        try FileManager.default.createDirectory(atPath: path, withIntermediateDirectories: true)
        if wanted != .tmpfs {
            do {
                try Shell.run("truncate -s \(mebibytes)M \(path).image")
                try Shell.run("mkfs.\(wanted.rawValue) -q \(path).image")
                try Shell.run("mount -o loop \(path).image \(path)")
                return wanted
            } catch {
                Report.say("SKIPPED: a disk with \(wanted.rawValue): \(error)")
            }
        }
        try Shell.run("mount -t tmpfs -o size=\(mebibytes)m tmpfs \(path)")
        return .tmpfs
    }

    /// Free bytes after each pass over all disks.
    private static let margins = [32 << 20, 1 << 20]

    /// So that all run full at about the same time. Filled one by one, the first of twenty is full for a minute while
    /// the others take changes, and rightly goes stale when half of its reserve is used.
    static func fill(_ paths: [String]) throws {
        for margin in margins {
            for path in paths {
                let facts = try FileManager.default.attributesOfFileSystem(forPath: path)
                guard let free = facts[.systemFreeSize] as? NSNumber, free.intValue > margin else { continue }
                try Shell.run("fallocate --length \(free.intValue - margin) \(path)/filler.\(margin)", checked: false)
            }
        }
        for path in paths { try Shell.run("dd if=/dev/urandom of=\(path)/filler bs=64k", checked: false) }
    }

    static func makeRoom(_ paths: [String]) throws {
        let names = ["filler"] + margins.map { "filler.\($0)" }
        try Shell.run(["rm", "--force"] + paths.flatMap { path in names.map { "\(path)/\($0)" } })
    }
}
