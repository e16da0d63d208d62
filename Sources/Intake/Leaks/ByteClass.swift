/// A set of byte values, with a lookup in constant time.
struct ByteClass: Sendable {
    private let isMember: [Bool]

    init(_ characters: String) {
        self.init { characters.utf8.contains($0) }
    }

    init(where includes: (UInt8) -> Bool) { isMember = (UInt8.min...UInt8.max).map(includes) }

    private static let lettersAndDigits: String = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789"

    /// Printable ASCII without the space.
    static let visible = ByteClass { (0x21...0x7E).contains($0) }
    static let alphanumeric = ByteClass(lettersAndDigits)
    static let lowercaseHex = ByteClass("0123456789abcdef")
    static let standardBase64 = ByteClass(lettersAndDigits + "+/")
    static let base64URL = ByteClass(lettersAndDigits + "-_")
    /// The digits of both alphabets, without the padding.
    static let base64 = ByteClass(lettersAndDigits + "+/-_")
    static let compactJWS = ByteClass(lettersAndDigits + "-_.")

    func contains(_ byte: UInt8) -> Bool { isMember[Int(byte)] }

    /// The longest runs of members, without those that have fewer than `lengthMin` bytes.
    func runs(in bytes: ArraySlice<UInt8>, lengthMin: Int = 1) -> [ArraySlice<UInt8>] {
        var runs: [ArraySlice<UInt8>] = []
        var start: Int = bytes.startIndex
        for position in bytes.indices where !contains(bytes[position]) {
            if position - start >= lengthMin { runs.append(bytes[start..<position]) }
            start = position + 1
        }
        if bytes.endIndex - start >= lengthMin { runs.append(bytes[start...]) }
        return runs
    }
}

extension ArraySlice<UInt8> {
    /// The positions at which a short text begins.
    package func positions(of text: String) -> [Int] {
        let pattern = [UInt8](text.utf8)
        return indices.filter { self[$0] == pattern[0] && self[$0...].starts(with: pattern) }
    }
}
