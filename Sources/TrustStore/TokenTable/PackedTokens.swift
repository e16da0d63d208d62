/// Packed records in numbered slots. A copy shares every page that has not changed since.
struct PackedTokens: Sendable {
    private struct Page: Sendable {
        var bytes: [UInt8] = []
        /// A free slot has no profile.
        var slots: [(start: UInt32, profile: TokenProfile?)] = []
    }

    /// A change copies one page, one volume and the list of volumes.
    private static let pageLength: Int = 32
    private static let volumeLength: Int = 128

    private var volumes: [[Page]] = []
    /// Includes the free slots.
    private(set) var slotCount: UInt32 = 0

    subscript(slot: UInt32) -> NamedTokenRecord? {
        let (volume, page, place): (Int, Int, Int) = Self.address(slot)
        var reader: PackedReader = reader(slot)
        return volumes[volume][page].slots[place].profile?.unpack(&reader)
    }

    /// The slot must not be free.
    func order(of slot: UInt32) -> (createdAt: Int64, id: ArraySlice<UInt8>) {
        var reader: PackedReader = reader(slot)
        return (reader.number(), reader.blob() ?? [])
    }

    mutating func append(_ bytes: [UInt8], _ profile: TokenProfile) {
        let (volume, page, place): (Int, Int, Int) = Self.address(slotCount)
        if volume == volumes.count { volumes.append([]) }
        if place == 0 { volumes[volume].append(Page()) }
        var last: Page = exchange(&volumes[volume][page], with: Page())
        last.slots.reserveCapacity(Self.pageLength)
        last.slots.append((UInt32(last.bytes.count), profile))
        last.bytes += bytes
        // An array grows by doubling, so a full page is copied to its exact size.
        if place == Self.pageLength - 1 { last.bytes = Self.joined([last.bytes[...]]) }
        volumes[volume][page] = last
        slotCount += 1
    }

    mutating func replace(_ slot: UInt32, with bytes: [UInt8], _ profile: TokenProfile?) {
        let (volume, page, place): (Int, Int, Int) = Self.address(slot)
        var changed: Page = exchange(&volumes[volume][page], with: Page())
        let start = Int(changed.slots[place].start)
        let end: Int = place + 1 < changed.slots.count ? Int(changed.slots[place + 1].start) : changed.bytes.count
        changed.bytes = Self.joined([changed.bytes[..<start], bytes[...], changed.bytes[end...]])
        changed.slots[place].profile = profile
        for later in place + 1..<changed.slots.count {
            changed.slots[later].start = UInt32(Int(changed.slots[later].start) + bytes.count - (end - start))
        }
        volumes[volume][page] = changed
    }

    private func reader(_ slot: UInt32) -> PackedReader {
        let (volume, page, place): (Int, Int, Int) = Self.address(slot)
        return PackedReader(bytes: volumes[volume][page].bytes, position: Int(volumes[volume][page].slots[place].start))
    }

    private static func address(_ slot: UInt32) -> (Int, Int, Int) {
        (Int(slot) / pageLength / volumeLength, Int(slot) / pageLength % volumeLength, Int(slot) % pageLength)
    }

    private static func joined(_ parts: [ArraySlice<UInt8>]) -> [UInt8] {
        var bytes: [UInt8] = []
        bytes.reserveCapacity(parts.reduce(0) { $0 + $1.count })
        for part in parts { bytes += part }
        return bytes
    }
}
