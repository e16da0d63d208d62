import EventLoop

/// The CPUs and the memory that the process can use, given the limits of its cgroup and of that cgroup's ancestors.
package struct ProcessLimits {
    /// Returns the content of a file in /proc or /sys, or nil if it cannot be read.
    private let read: (String) -> String?

    package init(read: @escaping (String) -> String?) { self.read = read }

    package static var current: ProcessLimits { ProcessLimits(read: KernelFile.text) }

    /// The lowest of the online CPUs, the CPU affinity and the cgroup quotas, but at least one.
    package func cpuCount(online: Int) -> Int {
        var count = online
        if let affinityCount { count = min(count, affinityCount) }
        for numbers in cgroupLimits(of: "cpu", version1Files: ["cpu.cfs_quota_us", "cpu.cfs_period_us"]) {
            if let allowed = Self.cpuCount(quotaAndPeriod: numbers) { count = min(count, allowed) }
        }
        return max(1, count)
    }

    package var residentBytes: Int? { bytes("VmRSS:", in: "/proc/self/status") }

    /// The memory of the machine, unless a cgroup has a lower limit.
    package var memoryBytes: Int? {
        // In an LXC container, only /proc/meminfo shows the container's share.
        let machineBytes = bytes("MemTotal:", in: "/proc/meminfo") ?? PhysicalMemory.bytes
        var limits = cgroupLimits(of: "memory", version1Files: ["memory.limit_in_bytes"]).joined().compactMap(\.self)
        if let machineBytes { limits.append(machineBytes) }
        return limits.filter { $0 > 0 }.min()
    }

    // MARK: - Files in /proc

    /// Reads a size that the kernel reports in KiB. The size is clamped, so that the conversion cannot overflow.
    private func bytes(_ label: String, in path: String) -> Int? {
        guard let text = value(labeled: label, in: path), let kibibytes = Int(text) else { return nil }
        return min(max(kibibytes, 0), Int.max / 1_024) * 1_024
    }

    /// The number of CPUs on which the process may run. The kernel reports them as a list such as `0-3,8`.
    private var affinityCount: Int? {
        guard let list = value(labeled: "Cpus_allowed_list:", in: "/proc/self/status") else { return nil }
        var count = 0
        for range in list.split(separator: ",") {
            let bounds = range.split(separator: "-")
            guard let first = bounds.first.flatMap({ UInt16($0) }), let last = bounds.last.flatMap({ UInt16($0) }),
                first <= last
            else { return nil }
            count += Int(last - first) + 1
        }
        return count > 0 ? count : nil
    }

    /// Returns the second word of the first line that starts with `label`.
    private func value(labeled label: String, in path: String) -> Substring? {
        guard let line = lines(of: path).first(where: { $0.hasPrefix(label) }) else { return nil }
        return line.split(whereSeparator: \.isWhitespace).dropFirst().first
    }

    private func lines(of path: String) -> [Substring] {
        (read(path) ?? "").utf8.split(separator: UInt8(ascii: "\n")).map(Substring.init)
    }

    // MARK: - Cgroups

    /// Returns the numbers in a controller's limit files, with one list for the process's cgroup and for each ancestor.
    private func cgroupLimits(of controller: Substring, version1Files: [String]) -> [[Int?]] {
        var limits: [[Int?]] = []
        for line in lines(of: "/proc/self/cgroup") {
            // Each line is `ID:CONTROLLERS:PATH`. Version 2 lists no controllers (cgroups(7)).
            let fields = line.split(separator: ":", maxSplits: 2, omittingEmptySubsequences: false)
            guard fields.count == 3 else { continue }
            let controllers = fields[1]
            let path = fields[2]
            if controllers.isEmpty {
                for directory in directories(from: "/sys/fs/cgroup", to: path) {
                    limits.append(numbers(in: ["\(controller).max"], of: directory))
                }
            } else if controllers.split(separator: ",").contains(controller) {
                for directory in directories(from: "/sys/fs/cgroup/\(controller)", to: path) {
                    limits.append(numbers(in: version1Files, of: directory))
                }
            }
        }
        return limits
    }

    /// Returns each directory along the path. This includes the root, which in a container is the container's own cgroup.
    private func directories(from root: String, to path: Substring) -> [String] {
        var directory = root
        var directories = [root]
        for name in path.split(separator: "/") {
            directory += "/\(name)"
            directories.append(directory)
        }
        return directories
    }

    /// Returns the words of the files as numbers. A word such as `max` becomes nil.
    private func numbers(in files: [String], of directory: String) -> [Int?] {
        let words = files.flatMap { file in (read("\(directory)/\(file)") ?? "").split(whereSeparator: \.isWhitespace) }
        return words.map { Int($0) }
    }

    /// Returns nil if there is no quota. A fraction of a CPU is rounded up.
    private static func cpuCount(quotaAndPeriod numbers: [Int?]) -> Int? {
        guard numbers.count == 2, let quota = numbers[0], let period = numbers[1], quota > 0, period > 0 else {
            return nil
        }
        return (quota - 1) / period + 1
    }
}
