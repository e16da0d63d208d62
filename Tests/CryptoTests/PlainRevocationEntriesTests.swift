import Notation
import Testing

@testable import Crypto

@Suite("Reading the ordinary entries of a CRL")
struct PlainRevocationEntriesTests {
    private let time: [UInt8] = [0x17, 13] + "270101000000Z".utf8

    private func sequence(_ parts: [UInt8]...) -> [UInt8] { PlainRevocationEntries.sequence(parts.flatMap(\.self)) }

    /// The extension with the OID 2.5.29.`id`.
    private func field(_ id: UInt8, _ value: [UInt8]) -> [UInt8] {
        sequence([0x06, 3, 0x55, 0x1D, id, 0x04, UInt8(value.count)], value)
    }

    private func entry(using random: inout SplitMix64) -> [UInt8] {
        let length = [1, 1, 2, 2, 16, 16, 16, 20, 20, 20, 20, 21].randomElement(using: &random) ?? 1
        let serial: [UInt8] = (0..<length).map { _ in
            [0, 1, 2, 0x7F, 0x80, 0x81, 0xFF].randomElement(using: &random) ?? 0
        }
        let reason = field(21, [0x0A, 1, .random(in: 0...8, using: &random)])
        let extensions = [[], sequence(reason), sequence(reason, field(24, time))].randomElement(using: &random) ?? []
        return sequence([0x02, UInt8(length)], serial, time, extensions)
    }

    /// A delta CRL without a valid signature.
    private func list(of entries: [UInt8]) -> [UInt8] {
        let algorithm = sequence([0x06, 3, 0x2B, 0x65, 0x70])
        let extensions = sequence(field(20, [0x02, 1, 2]), field(27, [0x02, 1, 1]))
        let signed = sequence(
            [0x02, 1, 1], algorithm, sequence(), time, time, sequence(entries), [0xA0, UInt8(extensions.count)],
            extensions)
        return sequence(signed, algorithm, [0x03, 1, 0])
    }

    private func serials(_ der: [UInt8], adding taken: RevocationEntries.Builder = RevocationEntries.Builder())
        -> RevocationEntries?
    {
        defer { OpenSSLErrorQueue.clear() }
        let list = try? RevocationList(decoding: der, adding: taken, hash: [], issuesToUsersOnly: false)
        return list?.entries
    }

    @Test("the result is the one that OpenSSL reads alone, also for damaged CRLs")
    func agreesWithOpenSSL() {
        var random = SplitMix64(seed: 1)
        var shortenedCount = 0
        var rejectedCount = 0
        for round in 0..<4_000 {
            var der = list(of: (0..<round % 7).flatMap { _ in entry(using: &random) })
            if round.isMultiple(of: 2) {
                der[.random(in: der.indices, using: &random)] ^= 1 << Int.random(in: 0..<8, using: &random)
            }
            let plain = PlainRevocationEntries(der)
            let expected = serials(der)
            #expect(serials(plain.remainder, adding: plain.serials) == expected, "\(Hex.encode(der))")
            if expected == nil { rejectedCount += 1 } else if plain.remainder.count < der.count { shortenedCount += 1 }
        }
        #expect(shortenedCount > 500 && rejectedCount > 500)
    }
}
