package import Crypto

extension CertificateFile {
    /// The most CA certificates that are trusted together.
    package static let chainCountMax: Int = PEM.blocksMax

    /// The CRLs that a file of certificates also has, as PEM. Nil if it has none.
    package static func revocationLists(in bytes: [UInt8]) -> String? {
        let lists: [[UInt8]] =
            switch EncodedFile(bytes) {
            case .blocks(let blocks)?:
                blocks.flatMap { $0.label == "X509 CRL" ? [$0.bytes] : PKCS7.revocationLists(in: $0.bytes) }
            case .der(let der)?: PKCS7.revocationLists(in: der)
            case nil: []
            }
        return lists.isEmpty ? nil : lists.map { PEM.encode(label: "X509 CRL", $0) }.joined()
    }

    /// Returns the CA certificates, each after its issuers, or the leaf certificate if the file has no CA.
    ///
    /// The CAs must belong to one PKI, so that a bundle such as the system's is not trusted by mistake.
    package func authorityChain() throws(Flaw) -> [Certificate] {
        let authorities: [Certificate] = certificates.filter(\.isAuthority)
        guard let first: Certificate = authorities.first else { return [try client()] }
        guard authorities.count <= Self.chainCountMax else { throw .chainTooLong(count: authorities.count) }

        let related: [Certificate] = authorities.reachable(from: first) { one, other in
            one.issuerName == other.issuerName || one.isSigned(by: other) || other.isSigned(by: one)
        }
        guard related.count == authorities.count else { throw .severalChains(authorities.map(Self.name)) }

        let depths: [Int] = authorities.map { authority in
            Set(authorities.reachable(from: authority) { $0.isSigned(by: $1) }.map(\.issuerIdentity)).count
        }
        return zip(depths, authorities).sorted { $0.0 < $1.0 }.map(\.1)
    }
}

extension [Certificate] {
    /// The result includes `start`.
    fileprivate func reachable(from start: Certificate, through isLinked: (Certificate, Certificate) -> Bool)
        -> [Certificate]
    {
        var found: [Certificate] = [start]
        var position: Int = 0
        while position < found.count {
            let current: Certificate = found[position]
            found += filter { !found.contains($0) && isLinked(current, $0) }
            position += 1
        }
        return found
    }
}
