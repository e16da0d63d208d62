/// How many CPUs the process can use, given its CPU affinity and the quotas of its cgroup and that cgroup's ancestors.
struct CPULimit {
    /// Returns the content of a file in /proc or /sys, or nil if it cannot be read.
    let read: (String) -> String?

    func count(online: Int) -> Int { max(1, ([online, affinity].compactMap(\.self) + quotas).min() ?? 1) }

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
    private var quotas: [Int] {
        lines(of: "/proc/self/cgroup").flatMap { (line: Substring) -> [Int] in
            let fields = line.split(separator: ":", maxSplits: 2, omittingEmptySubsequences: false)
            guard fields.count == 3 else { return [] }
            if fields[1].isEmpty {
                return directories(below: "/sys/fs/cgroup", to: fields[2]).compactMap { quota(in: [$0 + "/cpu.max"]) }
            }
            guard fields[1].split(separator: ",").contains("cpu") else { return [] }
            return directories(below: "/sys/fs/cgroup/cpu", to: fields[2]).compactMap {
                quota(in: [$0 + "/cpu.cfs_quota_us", $0 + "/cpu.cfs_period_us"])
            }
        }
    }

    /// Includes the root, which in a container is the container's own cgroup.
    private func directories(below root: String, to path: Substring) -> [String] {
        path.split(separator: "/").reduce(into: [root]) { all, name in all.append("\(all.last ?? root)/\(name)") }
    }

    /// The files contain a quota and a period. A fraction of a CPU is rounded up.
    private func quota(in files: [String]) -> Int? {
        let numbers = files.flatMap { (read($0) ?? "").split(whereSeparator: \.isWhitespace) }.map { Int($0) }
        guard numbers.count == 2, let quota = numbers[0], let period = numbers[1], quota > 0, period > 0 else {
            return nil
        }
        return (quota - 1) / period + 1
    }

    private func lines(of path: String) -> [Substring] { (read(path) ?? "").split(separator: "\n") }
}
