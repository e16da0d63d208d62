import Foundation

/// A file system for one member, small enough to fill. The types behave differently when they are full.
enum SmallDisk: String, CaseIterable {
    case ext4, btrfs, tmpfs

    /// Large enough for btrfs, and for the reserve and the log of one run.
    private static let mebibytes = 256

    /// - Returns: The type that was mounted. This is tmpfs if this machine cannot create the requested type.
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

    /// The bytes left free after each pass over all disks.
    private static let margins = [32 << 20, 1 << 20]

    /// Fills the disks in passes, so that all become full at about the same time. If twenty were filled one by one, the
    /// first would be full for a minute while the others accept changes. Its member would then correctly become stale
    /// once half of its reserve is used.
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
