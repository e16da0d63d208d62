import EventLoop

/// The CPUs and the memory that the process can use, given the limits of its cgroup and of that cgroup's ancestors.
package struct ProcessLimits {
    /// Returns the content of a file in /proc or /sys, or nil if it cannot be read.
    private let read: (String) -> String?

    package init(read: @escaping (String) -> String?) { self.read = read }

    package static var current: ProcessLimits { ProcessLimits(read: KernelFile.text) }

    package func cpuCount(online: Int) -> Int {
        let quotas: [Int] = values(of: "cpu", version1: ["cpu.cfs_quota_us", "cpu.cfs_period_us"]).compactMap(
            Self.quota)
        return max(1, ([online, affinity].compactMap(\.self) + quotas).min() ?? 1)
    }

    package var residentBytes: Int? { bytes("VmRSS:", in: "/proc/self/status") }

    /// The memory of the machine, unless a cgroup has a lower limit.
    package var memoryBytes: Int? {
        // In an LXC container, only the file shows the container's share.
        let machine: Int? = bytes("MemTotal:", in: "/proc/meminfo") ?? PhysicalMemory.bytes
        let limits: [[Int?]] = values(of: "memory", version1: ["memory.limit_in_bytes"]) + [[machine]]
        return limits.joined().compactMap(\.self).filter { $0 > 0 }.min()
    }

    /// The kernel reports these sizes in KiB.
    private func bytes(_ label: String, in path: String) -> Int? {
        let words: [Substring]? = lines(of: path).first { $0.hasPrefix(label) }?.split(whereSeparator: \.isWhitespace)
        return words?.dropFirst().first.flatMap { Int($0) }.map { min(max($0, 0), .max >> 10) << 10 }
    }

    /// Counts a list such as `0-3,8`.
    private var affinity: Int? {
        let line = lines(of: "/proc/self/status").first { $0.hasPrefix("Cpus_allowed_list:") }
        guard let list = line?.split(whereSeparator: \.isWhitespace).dropFirst().first else { return nil }
        var count = 0
        for range in list.split(separator: ",") {
            let bounds = range.split(separator: "-").map { UInt16($0) }
            guard let first = bounds.first ?? nil, let last = bounds.last ?? nil, first <= last else { return nil }
            count += Int(last - first) + 1
        }
        return count > 0 ? count : nil
    }

    /// Each line of /proc/self/cgroup is `ID:CONTROLLERS:PATH`. Version 2 lists no controllers (cgroups(7)).
    private func values(of controller: Substring, version1 files: [String]) -> [[Int?]] {
        lines(of: "/proc/self/cgroup").flatMap { (line: Substring) -> [[Int?]] in
            let fields = line.split(separator: ":", maxSplits: 2, omittingEmptySubsequences: false)
            guard fields.count == 3, fields[1].isEmpty || fields[1].split(separator: ",").contains(controller) else {
                return []
            }
            let (root, names): (String, [String]) =
                fields[1].isEmpty ? ("/sys/fs/cgroup", ["\(controller).max"]) : ("/sys/fs/cgroup/\(controller)", files)
            return directories(below: root, to: fields[2]).map { directory in
                names.flatMap { (read("\(directory)/\($0)") ?? "").split(whereSeparator: \.isWhitespace) }.map {
                    Int($0)
                }
            }
        }
    }

    /// Includes the root, which in a container is the container's own cgroup.
    private func directories(below root: String, to path: Substring) -> [String] {
        path.split(separator: "/").reduce(into: [root]) { all, name in all.append("\(all.last ?? root)/\(name)") }
    }

    /// The numbers are a quota and a period. A fraction of a CPU is rounded up.
    private static func quota(_ numbers: [Int?]) -> Int? {
        guard numbers.count == 2, let quota = numbers[0], let period = numbers[1], quota > 0, period > 0 else {
            return nil
        }
        return (quota - 1) / period + 1
    }

    private func lines(of path: String) -> [Substring] { (read(path) ?? "").split(separator: "\n") }
}
