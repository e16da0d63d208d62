import Crypto
import Notation

/// The parsed certificates that one request loop accepted recently, by the bytes of their header. It holds no
/// verdicts: trust, revocation and time are checked on every request.
struct ForwardedCertificateCache {
    static let countMax = 1_024
    /// A value ends with the certificate's signature, or with a chain that other clients share. So the hash covers
    /// this many bytes near the start too, where the serial number is.
    private static let hashedBytes = 64

    private struct Entry {
        let value: [UInt8]
        let certificate: Certificate
    }

    private var entries: [Int: Entry] = [:]
    /// The keys in the order of insertion, as a ring.
    private var keys: [Int] = []
    private var oldest = 0

    var count: Int { entries.count }

    func certificate(for value: ArraySlice<UInt8>) -> Certificate? {
        guard let entry = entries[Self.key(of: value)], entry.value.span.hasSameBytes(as: value.span) else {
            return nil
        }
        return entry.certificate
    }

    mutating func insert(_ certificate: Certificate, for value: ArraySlice<UInt8>) {
        let key = Self.key(of: value)
        let replaced = entries.updateValue(Entry(value: Array(value), certificate: certificate), forKey: key)
        guard replaced == nil else { return }
        guard keys.count == Self.countMax else {
            keys.append(key)
            return
        }
        entries[keys[oldest]] = nil
        keys[oldest] = key
        oldest = (oldest + 1) % Self.countMax
    }

    private static func key(of value: ArraySlice<UInt8>) -> Int {
        var hasher = Hasher()
        for part in [value.prefix(hashedBytes), value.suffix(hashedBytes)] {
            unsafe part.withUnsafeBytes { unsafe hasher.combine(bytes: $0) }
        }
        return hasher.finalize()
    }
}
