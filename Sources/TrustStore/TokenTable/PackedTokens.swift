/// Packed records in numbered slots. A copy shares every page that has not changed since.
struct PackedTokens: Sendable {
    /// The first values of a packed record, by which indexes break ties.
    struct SortKey {
        let createdAt: Int64
        let id: ArraySlice<UInt8>
    }

    private struct Slot: Sendable {
        /// The position of the record in its page's bytes.
        var start: UInt32
        /// Nil if the slot is free.
        var profile: TokenProfile?
    }

    private struct Page: Sendable {
        var bytes: [UInt8] = []
        var slots: [Slot] = []
    }

    /// Where a slot is: in which volume, on which of its pages, and at which place on that page.
    private struct Address {
        let volume: Int
        let page: Int
        let place: Int

        init(_ slot: UInt32) {
            let pageNumber: Int = Int(slot) / pageLength
            volume = pageNumber / volumeLength
            page = pageNumber % volumeLength
            place = Int(slot) % pageLength
        }
    }

    /// Pages are grouped in volumes, so that a change copies only one page, one volume and the list of volumes.
    private static let pageLength: Int = 32
    private static let volumeLength: Int = 128

    private var volumes: [[Page]] = []
    /// Includes the free slots.
    private(set) var slotCount: UInt32 = 0

    subscript(slot: UInt32) -> NamedTokenRecord? {
        let address = Address(slot)
        var reader: PackedReader = reader(at: address)
        return volumes[address.volume][address.page].slots[address.place].profile?.unpack(&reader)
    }

    var apiKeyPrefixes: Set<String> {
        var prefixes: Set<String> = []
        var previous: TokenProfile?
        for slot in volumes.joined().lazy.flatMap(\.slots) where slot.profile !== previous {
            previous = slot.profile
            if let prefix: String = previous?.template.apiKey?.prefix { prefixes.insert(prefix) }
        }
        return prefixes
    }

    /// The slot must not be free.
    func sortKey(of slot: UInt32) -> SortKey {
        var reader: PackedReader = reader(at: Address(slot))
        let createdAt: Int64 = reader.number()
        return SortKey(createdAt: createdAt, id: reader.blob() ?? [])
    }

    mutating func append(_ bytes: [UInt8], _ profile: TokenProfile) {
        let address = Address(slotCount)
        if address.volume == volumes.count { volumes.append([]) }
        if address.place == 0 { volumes[address.volume].append(Page()) }
        var page: Page = takePage(at: address)
        page.slots.reserveCapacity(Self.pageLength)
        page.slots.append(Slot(start: UInt32(page.bytes.count), profile: profile))
        page.bytes += bytes
        // An array grows by doubling, so a full page is copied to its exact size.
        if address.place == Self.pageLength - 1 { page.bytes = Self.joined([page.bytes[...]]) }
        volumes[address.volume][address.page] = page
        slotCount += 1
    }

    /// - Parameter profile: nil frees the slot.
    mutating func replace(_ slot: UInt32, with bytes: [UInt8], _ profile: TokenProfile?) {
        let address = Address(slot)
        var page: Page = takePage(at: address)
        let laterPlaces: Range<Int> = address.place + 1..<page.slots.count
        let start = Int(page.slots[address.place].start)
        let end: Int = laterPlaces.isEmpty ? page.bytes.count : Int(page.slots[laterPlaces.lowerBound].start)
        page.bytes = Self.joined([page.bytes[..<start], bytes[...], page.bytes[end...]])
        page.slots[address.place].profile = profile
        let growth: Int = bytes.count - (end - start)
        for place in laterPlaces { page.slots[place].start = UInt32(Int(page.slots[place].start) + growth) }
        volumes[address.volume][address.page] = page
    }

    /// Leaves an empty page behind, so that changing the result does not copy its arrays.
    private mutating func takePage(at address: Address) -> Page {
        exchange(&volumes[address.volume][address.page], with: Page())
    }

    private func reader(at address: Address) -> PackedReader {
        let start = Int(volumes[address.volume][address.page].slots[address.place].start)
        return PackedReader(bytes: volumes[address.volume][address.page].bytes, position: start)
    }

    private static func joined(_ parts: [ArraySlice<UInt8>]) -> [UInt8] {
        var bytes: [UInt8] = []
        bytes.reserveCapacity(parts.reduce(0) { $0 + $1.count })
        for part in parts { bytes += part }
        return bytes
    }
}
