internal import CUV

/// Returns freed memory to the operating system. The allocator does not do so automatically for free memory below a
/// live allocation.
package func returnFreeMemory() { malloc_trim(0) }
