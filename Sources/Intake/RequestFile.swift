import Crypto

/// Parses the certificate request in a file or string, in PEM or DER. A surrounding key or text is ignored.
package enum RequestFile {
    package enum Flaw: Error, Equatable, Sendable {
        case unreadable
        /// The PEM data is truncated or damaged.
        case broken
        /// Describes what the input contains instead.
        case holdsOther(String)
        case several(Int)
    }

    private static let labels: Set = ["CERTIFICATE REQUEST", "NEW CERTIFICATE REQUEST"]

    /// Returns only the request, in PEM. The caller must verify its signature.
    package static func pem(_ bytes: [UInt8]) throws(Flaw) -> String {
        switch EncodedFile(bytes) {
        case nil: throw EncodedFile.isBroken(bytes) ? .broken : .unreadable
        case .der(let der)?:
            guard (try? CertificateRequest(der: der)) != nil else { throw .unreadable }
            return PEM.encode(label: "CERTIFICATE REQUEST", der)
        case .blocks(let blocks)?:
            let requests = blocks.filter { labels.contains($0.label) }
            guard let first = requests.first else { throw .holdsOther(EncodedFile.names(blocks)) }
            guard requests.count == 1 else { throw .several(requests.count) }
            return PEM.encode(label: "CERTIFICATE REQUEST", first.bytes)
        }
    }
}

extension RequestFile.Flaw: CustomStringConvertible {
    package var description: String {
        switch self {
        case .broken: EncodedFile.brokenText
        case .unreadable: "the data is not a certificate request; expected PKCS #10 in PEM or DER format"
        case .holdsOther(let what): "expected a certificate request, but found \(what)"
        case .several(let count): "found \(count) certificate requests; provide only the one that you want to use"
        }
    }
}
