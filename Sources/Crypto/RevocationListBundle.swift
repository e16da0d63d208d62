/// The verified CRLs of some files. Each is assigned to the CA whose key signed it.
package struct RevocationListBundle: Sendable {
    package struct Part: Sendable {
        /// One certificate of the CA.
        package let issuer: Certificate
        package fileprivate(set) var lists: [RevocationList]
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
            do throws(RevocationListError) {
                try add(der, ofAny: issuers)
            } catch {
                let issuer: ClaimedIssuer = UnverifiedRevocationList(der)?.claimedIssuer ?? .unreadable
                remainders.append(Remainder(issuer: issuer, error: error))
            }
        }
    }

    package mutating func add(_ lists: [RevocationList], of issuer: Certificate) {
        guard let position: Int = parts.firstIndex(where: { $0.issuer.issuerIdentity == issuer.issuerIdentity }) else {
            return parts.append(Part(issuer: issuer, lists: lists))
        }
        parts[position].lists += lists
    }

    package func lists(of issuer: Certificate) -> [RevocationList] {
        parts.first { $0.issuer.issuerIdentity == issuer.issuerIdentity }?.lists ?? []
    }

    /// Throws unless one of the CAs has a CRL here.
    package func requiringPart() throws(RevocationListError) -> RevocationListBundle {
        guard parts.isEmpty else { return self }
        throw unusable.last?.error ?? .wrongIssuer
    }

    /// The CRLs of other CAs, which a file for other software may have.
    package var foreign: [Remainder] { remainders.filter(isForeign) }

    /// The CRLs that have the name of one of the CAs, but cannot be used.
    package var unusable: [Remainder] { remainders.filter { !isForeign($0) } }

    /// Beside a valid CRL of the same name, one with a bad signature belongs to another key of that CA.
    private func isForeign(_ remainder: Remainder) -> Bool {
        let hasValidNamesake: Bool = parts.contains { remainder.issuer.isSubject(of: $0.issuer) }
        return remainder.error == .wrongIssuer || (remainder.error == .badSignature && hasValidNamesake)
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
