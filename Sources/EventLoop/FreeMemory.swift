internal import CUV

/// Gives the machine back what has been freed. The allocator does not by itself where memory that is in use lies behind it.
package func returnFreeMemory() { malloc_trim(0) }
