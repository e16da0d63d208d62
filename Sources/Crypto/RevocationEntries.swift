/// The serial numbers of a CRL, divided by their reason (RFC 5280 §5.3.1).
package struct RevocationEntries: Sendable, Equatable {
    /// Revoked permanently, for any reason other than a compromise.
    package let revoked: SerialSet
    /// keyCompromise and cACompromise.
    package let compromised: SerialSet
    /// certificateHold.
    package let held: SerialSet
    /// removeFromCRL, which only a delta CRL may have.
    package let removed: SerialSet

    struct Builder {
        private var revoked: SerialSet.Builder = SerialSet.Builder()
        private var compromised: SerialSet.Builder = SerialSet.Builder()
        private var held: SerialSet.Builder = SerialSet.Builder()
        private var removed: SerialSet.Builder = SerialSet.Builder()

        /// Returns false if the bytes are not a serial number.
        mutating func add(_ serial: ArraySlice<UInt8>, reasonCode: UInt8?) -> Bool {
            switch reasonCode {
            case 1, 2: compromised.add(serial)
            case 6: held.add(serial)
            case 8: removed.add(serial)
            default: revoked.add(serial)
            }
        }

        func finish() -> RevocationEntries {
            RevocationEntries(
                revoked: revoked.finish(), compromised: compromised.finish(), held: held.finish(),
                removed: removed.finish())
        }
    }
}
