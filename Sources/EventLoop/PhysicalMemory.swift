internal import Glibc

/// The size of this machine's RAM.
package enum PhysicalMemory {
    /// glibc uses sysinfo(2), so this also works where systemd's `ProcSubset=pid` hides /proc/meminfo.
    package static var bytes: Int? {
        let pages: Int = sysconf(Int32(_SC_PHYS_PAGES))
        return pages > 0 ? pages * sysconf(Int32(_SC_PAGESIZE)) : nil
    }
}
