/// The CRLs of several CAs. Each is assigned to the CA whose key signed it.
package struct RevocationListBundle: Sendable {
    package struct Part: Sendable {
        /// One certificate of the CA.
        package let issuer: Certificate
        package fileprivate(set) var file: RevocationListFile = RevocationListFile()
    }

    /// A CRL that belongs to none of the CAs, or that cannot be used.
    package struct Remainder: Sendable {
        package let issuer: ClaimedIssuer
        package let error: RevocationListError
    }

    /// At most one for each name and key.
    package private(set) var parts: [Part] = []
    package private(set) var remainders: [Remainder] = []

    package init() {}

    /// The time that this takes grows with the file, so it must not run on a loop.
    ///
    /// - Parameter bytes: DER or PEM.
    package init(_ bytes: [UInt8], issuers: [Certificate]) throws(RevocationListError) {
        for der in try RevocationListFile.encodings(in: bytes) {
            guard let unverified = UnverifiedRevocationList(der) else { throw .malformed }
            do throws(RevocationListError) {
                try add(der, ofAny: issuers)
            } catch {
                remainders.append(Remainder(issuer: unverified.claimedIssuer, error: error))
            }
        }
    }

    package mutating func add(_ lists: [RevocationList], of issuer: Certificate) {
        guard let position: Int = parts.firstIndex(where: { $0.issuer.issuerIdentity == issuer.issuerIdentity }) else {
            var part = Part(issuer: issuer)
            part.file.add(lists)
            return parts.append(part)
        }
        parts[position].file.add(lists)
    }

    package func withoutRemainders(namedLike certificate: Certificate) -> RevocationListBundle {
        var bundle: RevocationListBundle = self
        bundle.remainders.removeAll { $0.issuer.isSubject(of: certificate) }
        return bundle
    }

    /// Throws the error of the CA that fits best.
    private mutating func add(_ der: [UInt8], ofAny issuers: [Certificate]) throws(RevocationListError) {
        var cause: RevocationListError = .wrongIssuer
        for issuer in issuers {
            do throws(RevocationListError) {
                return add([try RevocationList(der: der, issuer: issuer)], of: issuer)
            } catch {
                let isOtherIssuer: Bool = error == .wrongIssuer || error == .badSignature
                if !isOtherIssuer || cause == .wrongIssuer { cause = error }
            }
        }
        throw cause
    }
}
