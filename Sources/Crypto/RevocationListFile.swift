/// The forms of a file of CRLs. `RevocationListBundle` verifies them.
package enum RevocationListFile {
    /// A complete CRL and a delta CRL for each CA that a cluster can trust, twice over.
    package static let countMax: Int = 256
    /// A file with more blocks is reported as damaged, because counting them would take much memory.
    private static let blocksReadMax: Int = 65_536

    /// DER begins with the tag of a SEQUENCE, with which no text begins.
    package static func isDER(_ bytes: [UInt8]) -> Bool { bytes.first == DERReader.Tag.sequence.rawValue }

    /// Whether DER has the outer form of a CRL.
    package static func isList(_ der: [UInt8]) -> Bool { UnverifiedRevocationList(der) != nil }

    /// An OCSP response begins with its status (RFC 6960 §4.2.1).
    package static func isOCSPResponse(_ bytes: [UInt8]) -> Bool {
        var reader = DERReader(bytes[...])
        guard let response: DERReader.Element = reader.next(.sequence) else { return false }
        return DERReader(response.content).begins(with: .enumerated)
    }

    /// Splits DER or PEM into single CRLs in DER, without reading them.
    package static func encodings(in bytes: [UInt8]) throws(RevocationListError) -> [[UInt8]] {
        guard bytes.count <= RevocationList.derBytesMax else { throw .tooLarge }
        if isOCSPResponse(bytes) { throw .ocsp }
        if isDER(bytes) { return [bytes] }
        let blocks: [PEM.Block] =
            (try? PEM.decode(bytes, bytesMax: RevocationList.derBytesMax, blocksMax: blocksReadMax)) ?? []
        guard blocks.count <= countMax else { throw .tooMany }
        let encodings: [[UInt8]] = blocks.filter { $0.label == "X509 CRL" }.map(\.bytes)
        guard !encodings.isEmpty else { throw .malformed }
        return encodings
    }
}
