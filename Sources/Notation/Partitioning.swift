extension RandomAccessCollection where Index == Int {
    /// Returns the first index whose element satisfies `isReached`, or `endIndex`, by binary search.
    /// All elements that satisfy it must come after all others.
    @inlinable
    package func partitioningIndex(where isReached: (Element) -> Bool) -> Int {
        var low: Int = startIndex
        var high: Int = endIndex
        while low < high {
            let middle: Int = low + (high - low) / 2
            if isReached(self[middle]) { high = middle } else { low = middle + 1 }
        }
        return low
    }
}
