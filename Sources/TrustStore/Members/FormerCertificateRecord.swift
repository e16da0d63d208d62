/// A member certificate that was renewed before it expired. Anyone with its key could still present it to a client that
/// identifies members only by their CA. The cluster's CRL must therefore list it too when the member is removed.
package struct FormerCertificateRecord: Sendable, Equatable, Record {
    /// The content octets of the serial number's ASN.1 INTEGER.
    package var serial: [UInt8] = []
    /// Unix seconds.
    package var expiresAt: Int64 = 0

    /// The 20 octets of RFC 5280 §4.1.2.2, plus one for the sign.
    private static let serialBytesMax = 21

    init() {}

    package init(serial: [UInt8], expiresAt: Int64) {
        self.serial = serial
        self.expiresAt = expiresAt
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("serial", &serial)
        visit("expires_at", &expiresAt, .time)
    }

    func checkWhole() throws(CommandRefusal) {
        guard (1...Self.serialBytesMax).contains(serial.count) else {
            throw .invalid("former", "must have a serial number of 1 to \(Self.serialBytesMax) bytes")
        }
    }
}
