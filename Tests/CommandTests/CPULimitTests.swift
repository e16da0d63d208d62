import Health
import Notation
import Testing

@testable import credence

@Suite("The number of CPUs that a member may use")
struct CPULimitTests {
    private func count(_ files: [String: String]) -> Int { ProcessLimits { files[$0] }.cpuCount(online: 64) }

    @Test("the memory limit is the lowest of the machine and of all cgroups above the process")
    func memory() {
        let files = [
            "/proc/meminfo": "MemTotal:   8 kB\n", "/proc/self/cgroup": "0::/a/b\n",
            "/sys/fs/cgroup/a/b/memory.max": "max\n",
        ]
        #expect(ProcessLimits { files[$0] }.memoryBytes == 8_192)
        #expect(ProcessLimits { $0 == "/sys/fs/cgroup/a/memory.max" ? "500\n" : files[$0] }.memoryBytes == 500)
        #expect(ProcessLimits.current.residentBytes ?? 0 > 1 << 20)
    }

    @Test("the memory of the machine is known without /proc/meminfo")
    func hiddenFile() throws {
        let machine = try #require(ProcessLimits { _ in nil }.memoryBytes)
        #expect(try machine >= #require(ProcessLimits.current.memoryBytes))
    }

    @Test("follows the CPU affinity", arguments: [("5", 1), ("0-3,8,10-11", 7), ("0-255", 64), ("3-1", 64), ("x", 64)])
    func affinity(list: String, expected: Int) {
        #expect(
            count(["/proc/self/status": "Name:\tcredence\nCpus_allowed:\tff\nCpus_allowed_list:\t\(list)\n"])
                == expected)
    }

    @Test(
        "follows the lowest cgroup v2 quota, rounded up",
        arguments: [("50000", 1), ("250000", 3), ("900000", 8), ("max", 8)])
    func version2(quota: String, expected: Int) {
        let files = [
            "/proc/self/cgroup": "0::/system.slice/credence.service\n",
            "/sys/fs/cgroup/system.slice/cpu.max": "800000 100000\n",
            "/sys/fs/cgroup/system.slice/credence.service/cpu.max": "\(quota) 100000\n",
        ]
        #expect(count(files) == expected)
    }

    @Test("follows the cgroup v1 quota of a container", arguments: [("200000", 2), ("-1", 64)])
    func version1(quota: String, expected: Int) {
        let files = [
            "/proc/self/cgroup": "5:cpuset:/docker/a\n4:cpu,cpuacct:/docker/a\n",
            "/sys/fs/cgroup/cpu/cpu.cfs_quota_us": "\(quota)\n",
            "/sys/fs/cgroup/cpu/cpu.cfs_period_us": "100000\n",
        ]
        #expect(count(files) == expected)
    }

    @Test("stays between one and the number of CPUs for any file content")
    func arbitraryContent() {
        let parts = [
            "Cpus_allowed_list:", "0::", "1:cpu:", "/", " ", "\n", "-", ",", "0", "7", "max", "9223372036854775807",
        ]
        var generator = SplitMix64(seed: 45)
        for _ in 0..<2_000 {
            let limit = ProcessLimits { _ in
                (0..<6).map { (_: Int) -> String in
                    parts[Int(generator.next() >> 33) % parts.count]
                }.joined()
            }
            #expect((1...64).contains(limit.cpuCount(online: 64)))
        }
    }
}
