import Notation

/// SplitMix64: the same sequence for the same seed, so that a failure can be replayed.
extension SplitMix64 {
    /// One to four changes: a byte replaced, a bit flipped, a piece removed, repeated or cut off.
    mutating func mutation(of bytes: [UInt8]) -> [UInt8] {
        var changed = bytes
        for _ in 0..<Int.random(in: 1...4, using: &self) where !changed.isEmpty {
            let index = Int.random(in: changed.indices, using: &self)
            let end = min(changed.count, index + Int.random(in: 1...8, using: &self))
            switch Int.random(in: 0..<6, using: &self) {
            case 0, 1: changed[index] = UInt8.random(in: .min ... .max, using: &self)
            case 2: changed[index] ^= 1 << UInt8.random(in: 0..<8, using: &self)
            case 3: changed.removeSubrange(index..<end)
            case 4: changed.insert(contentsOf: changed[index..<end], at: index)
            default: changed.removeSubrange(index...)
            }
        }
        return changed
    }
}
