import JOSE
import Notation
import Testing

@testable import TrustStore

@Suite("Serial numbers of renewed certificates")
struct RenewalSerialTests {
    /// `Fixtures.allBodies` includes them, so the golden file records their format.
    static var changes: [any Change] {
        var renewal = RenewCertificate(
            fingerprint: Fixtures.fingerprint("d"), newFingerprint: Fixtures.fingerprint("e"), certificate: [5],
            serial: [6], expiresAt: Fixtures.startSeconds + 70)
        renewal.terms.isForced = true
        renewal.terms.isForNewAuthority = true
        renewal.terms.unrecorded = UnrecordedCertificate(
            fingerprint: Fixtures.fingerprint("c"), certificate: [3], serial: [4], expiresAt: Fixtures.startSeconds)
        return [renewal, ChangeSettings(SettingsChange([.renewAfterExpirySeconds: 60]))]
    }

    @Test("the layout is permanent, because certificates outlive releases")
    func layout() {
        let serial = RenewalSerial(
            firstFingerprint: "f0010203040506070809", position: RenewalPosition(epoch: 0x0A0B_0C0D, count: 258))
        #expect(serial.octets(random: [7, 8, 9]) == [1, 0xF0, 1, 2, 3, 4, 5, 6, 7, 10, 11, 12, 13, 0, 1, 2, 7, 8, 9])
    }

    @Test("a count beyond the maximum does not wrap around")
    func saturation() {
        let serial = RenewalSerial(
            firstFingerprint: Fixtures.fingerprint("a"), position: RenewalPosition(epoch: 1, count: 1 << 24))
        #expect(RenewalSerial(serial.octets(random: [0, 0, 0]))?.position.count == 0xFF_FFFF)
    }

    @Test("random bytes are either rejected or encoded again unchanged")
    func randomBytes() {
        var random = SplitMix64(seed: 60)
        var parsedCount: Int = 0
        for _ in 0..<5_000 {
            var octets: [UInt8] = (0..<Int.random(in: 0...21, using: &random)).map { _ in
                UInt8.random(in: 0...255, using: &random)
            }
            if !octets.isEmpty, Bool.random(using: &random) { octets[0] = 1 }
            let serial = RenewalSerial(octets)
            #expect((serial != nil) == (octets.count == 19 && octets[0] == 1))
            guard let serial else { continue }
            parsedCount += 1
            #expect(serial.octets(random: Array(octets.suffix(3))) == octets)
        }
        #expect(parsedCount > 50)
    }
}
