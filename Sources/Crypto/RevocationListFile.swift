/// The verified CRLs of one CA in a file, which may also have those of other CAs.
package struct RevocationListFile: Sendable {
    /// Newest first.
    package private(set) var completeLists: [RevocationList] = []
    package private(set) var deltas: [RevocationList] = []
    /// Why further CRLs with this CA's name were skipped.
    package private(set) var skipped: [RevocationListError] = []

    /// The issuer of each CRL that another name or key signed.
    package private(set) var foreignIssuers: [ClaimedIssuer] = []
    /// True if an import takes the file's CRL for CA certificates instead of its CRL for end entities.
    package var prefersAuthorities: Bool = false

    /// A complete CRL and a delta CRL for each CA that a cluster can trust, twice over.
    package static let countMax: Int = 256
    /// A file with more blocks is reported as damaged, because counting them would take much memory.
    private static let blocksReadMax: Int = 65_536

    package init() {}

    /// Throws if the file has no valid CRL of this CA.
    ///
    /// - Parameter bytes: DER or PEM.
    package init(_ bytes: [UInt8], issuer: Certificate) throws(RevocationListError) {
        var valid: [RevocationList] = []
        for der in try Self.encodings(in: bytes) {
            do throws(RevocationListError) {
                valid.append(try RevocationList(der: der, issuer: issuer))
            } catch {
                if error == .wrongIssuer || error == .badSignature, let list = UnverifiedRevocationList(der) {
                    foreignIssuers.append(list.claimedIssuer)
                }
                if error != .wrongIssuer, !skipped.contains(error) { skipped.append(error) }
            }
        }
        guard !valid.isEmpty else { throw skipped.last ?? .wrongIssuer }
        add(valid)
    }

    /// - Parameter lists: Further CRLs of the same CA.
    package mutating func add(_ lists: [RevocationList]) {
        let sorted: [RevocationList] = (all + lists).sorted { Self.order(of: $0) > Self.order(of: $1) }
        completeLists = sorted.filter { $0.baseNumber == nil }
        deltas = sorted.filter { $0.baseNumber != nil }
    }

    package var all: [RevocationList] { completeLists + deltas }

    package func keeping(where isKept: (RevocationList) -> Bool) -> RevocationListFile {
        var file: RevocationListFile = self
        file.completeLists = completeLists.filter(isKept)
        file.deltas = deltas.filter(isKept)
        return file
    }

    package func addingDeltas(of other: RevocationListFile) -> RevocationListFile {
        var file: RevocationListFile = self
        file.deltas = (deltas + other.deltas).sorted { Self.order(of: $0) > Self.order(of: $1) }
        return file
    }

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

    /// Orders CRLs by their time, and then by their number.
    private static func order(of list: RevocationList) -> (Int64, Int, String) {
        (list.thisUpdateAt, list.number?.utf8.count ?? 0, list.number ?? "")
    }
}
