internal import CUV

/// Returns freed memory to the operating system. The allocator does not do so automatically for free memory below a
/// live allocation.
package func returnFreeMemory() { malloc_trim(0) }

/// Fixes the sizes from which the allocator returns memory by itself. It would otherwise raise them after a large
/// allocation, and then keep up to 64 MiB for each thread, which `returnFreeMemory` does not reach.
package func limitRetainedMemory() {
    mallopt(M_MMAP_THRESHOLD, 1 << 20)
    mallopt(M_TRIM_THRESHOLD, 2 << 20)
}
