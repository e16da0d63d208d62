internal import COpenSSL
internal import Notation

/// Why a revocation list is not taken. The texts name the rule and hold nothing of the list but object identifiers.
package enum RevocationListError: Error, Equatable, Sendable {
    case malformed
    case tooLarge
    case tooMany
    case wrongIssuer
    case mayNotSign
    /// By its name, such as `sha1`; `?` for a signature algorithm that is not known.
    case weakSignature(digest: String)
    case badSignature
    case missingNextUpdate
    case badTimes
    case badNumber
    /// The data is the response of an OCSP responder.
    case ocsp
    /// It is about what others issued too.
    case indirect
    case authoritiesOnly
    /// It names some reasons only, or is about attribute certificates.
    case partial
    case unknownCriticalExtension(oid: String)
    case badSerial
    case removal
}

extension RevocationListError: CustomStringConvertible {
    package var description: String {
        switch self {
        case .malformed: "the data contains no CRL in DER or PEM format, or is damaged"
        case .tooLarge: "the CRL is larger than the limit of \(RevocationList.derBytesMax) bytes"
        case .tooMany: "the file has more than \(RevocationListFile.countMax) PEM blocks; split it"
        case .wrongIssuer: "the CRL's issuer does not match the CA's subject; indirect CRLs are not supported, so use the CRL that this CA issued itself"
        case .mayNotSign: "the CA certificate does not allow signing CRLs (keyUsage cRLSign)"
        case .weakSignature(let digest):
            "the CRL is signed with the unsupported hash \(digest); configure the CA to sign CRLs with SHA-256 or stronger"
        case .badSignature: "the CRL is not signed with the CA's key; if the CA has a new key, add its new certificate with this CRL"
        case .missingNextUpdate: "the CRL has no nextUpdate time"
        case .badTimes: "the CRL's thisUpdate and nextUpdate times are invalid or in the wrong order"
        case .badNumber: "the CRL number is not a positive integer of at most 20 octets"
        case .ocsp: "OCSP is not supported; use the CA's CRL, whose URL is in the CRL Distribution Points of its certificates"
        case .indirect: "indirect CRLs are not supported; use a CRL that the CA issued itself"
        case .authoritiesOnly: "the CRL covers only CA certificates; use the CA's CRL for client certificates"
        case .partial: "the CRL covers only some revocation reasons or only attribute certificates; use a complete CRL"
        case .unknownCriticalExtension(let oid): "the CRL has an unsupported critical extension: \(oid)"
        case .badSerial: "a serial number in the CRL is empty or longer than \(SerialNumber.readOctetsMax) octets"
        case .removal: "a CRL entry is marked removeFromCRL, which is allowed only in delta CRLs"
        }
    }
}

/// A complete or delta certificate revocation list (RFC 5280 §5) whose signature has been checked.
package struct RevocationList: Sendable {
    /// Somewhat more than a million entries take; of the text, when it is PEM.
    package static let derBytesMax = 64 << 20

    /// Lower hexadecimal without leading zeros, nil when the issuer does not number its lists.
    package let number: String?
    /// Unix seconds.
    package let thisUpdateAt, nextUpdateAt: Int64
    package let entries: RevocationEntries
    /// SHA-256 of the DER.
    package let hash: [UInt8]
    /// It says nothing of the CAs that its issuer has issued certificates to, and there may be some.
    package let isForUsersOnly: Bool
    /// It covers only CA certificates.
    package let isForAuthoritiesOnly: Bool
    /// Whether its authority key identifier has the serial number of the CA's certificate.
    package let namesIssuerSerial: Bool
    /// URLs where it is published, if it names any: its issuer may keep others elsewhere.
    package let points: [String]
    /// Set for a delta CRL: the lowest number of a CRL to which it applies. A delta CRL always has a `number`.
    package let baseNumber: String?
    /// The URLs in the extension freshestCRL. Nil without that extension.
    package let deltaPoints: [String]?

    package var isDelta: Bool { baseNumber != nil }

    package init(der: [UInt8], issuer: Certificate) throws(RevocationListError) {
        defer { OpenSSLErrorQueue.clear() }
        guard let unverified = UnverifiedRevocationList(der) else { throw .malformed }
        try unverified.check(issuer)
        let plain = PlainRevocationEntries(der)
        try self.init(decoding: plain.remainder, adding: plain.serials, hash: SHA256.hash(der), issuesToUsersOnly: issuer.issuesToUsersOnly)
    }

    /// Does not check the signature.
    init(decoding der: [UInt8], adding plain: RevocationEntries.Builder, hash: [UInt8], issuesToUsersOnly: Bool) throws(RevocationListError) {
        guard let crl = unsafe derDecoding(der.span, { unsafe d2i_X509_CRL(nil, $0, $1) }, free: { unsafe X509_CRL_free($0) })
        else { throw .malformed }
        defer { unsafe X509_CRL_free(crl) }
        let scope = try unsafe Self.scope(of: crl)
        // A CA whose certificate says that there is none below it issues to users only.
        isForUsersOnly = scope.isForUsersOnly && !issuesToUsersOnly
        if scope.isForAuthoritiesOnly, issuesToUsersOnly { throw .authoritiesOnly }
        isForAuthoritiesOnly = scope.isForAuthoritiesOnly
        namesIssuerSerial = unsafe Self.namesIssuerSerial(crl)
        points = scope.points
        number = try unsafe Self.number(NID_crl_number, of: crl)
        baseNumber = try unsafe Self.number(NID_delta_crl, of: crl)
        deltaPoints = unsafe Self.deltaPoints(of: crl)
        if baseNumber != nil, number == nil { throw .badNumber }
        (thisUpdateAt, nextUpdateAt) = try unsafe Self.times(of: crl)
        entries = try unsafe Self.entries(of: crl, adding: plain)
        if baseNumber == nil, entries.removed.count > 0 { throw .removal }
        self.hash = hash
    }

    /// RFC 5280 §5.2.6. An extension that cannot be read still announces delta CRLs.
    private static func deltaPoints(of crl: OpaquePointer) -> [String]? {
        guard unsafe X509_CRL_get_ext_by_NID(crl, NID_freshest_crl, -1) >= 0 else { return nil }
        return unsafe DistributionPoints.urls(consuming: X509_CRL_get_ext_d2i(crl, NID_freshest_crl, nil, nil), allowsSpaces: true)
    }

    private static func namesIssuerSerial(_ crl: OpaquePointer) -> Bool {
        guard let value = unsafe X509_CRL_get_ext_d2i(crl, NID_authority_key_identifier, nil, nil) else { return false }
        let identifier = unsafe value.assumingMemoryBound(to: AUTHORITY_KEYID.self)
        defer { unsafe AUTHORITY_KEYID_free(identifier) }
        return unsafe identifier.pointee.serial != nil
    }

    private struct Scope {
        var isForUsersOnly = false
        var isForAuthoritiesOnly: Bool = false
        var points: [String] = []
    }

    /// Refuses extensions that would give the list another meaning than it has here.
    private static func scope(of crl: OpaquePointer) throws(RevocationListError) -> Scope {
        var scope = Scope()
        for index in 0..<max(0, unsafe X509_CRL_get_ext_count(crl)) {
            guard let found = unsafe X509_CRL_get_ext(crl, index) else { throw .malformed }
            switch unsafe OBJ_obj2nid(X509_EXTENSION_get_object(found)) {
            case NID_crl_number, NID_authority_key_identifier, NID_delta_crl: continue
            case NID_issuing_distribution_point: scope = try unsafe Self.scope(ofPoint: found)
            default: try unsafe refuseIfCritical(found)
            }
        }
        return scope
    }

    /// RFC 5280 §5.2.5.
    private static func scope(ofPoint found: OpaquePointer) throws(RevocationListError) -> Scope {
        guard let value = unsafe X509V3_EXT_d2i(found) else { throw .malformed }
        let point = unsafe value.assumingMemoryBound(to: ISSUING_DIST_POINT.self)
        defer { unsafe ISSUING_DIST_POINT_free(point) }
        if unsafe point.pointee.indirectCRL > 0 { throw .indirect }
        guard unsafe point.pointee.onlyattr <= 0, unsafe point.pointee.onlysomereasons == nil else { throw .partial }
        var scope = Scope(isForUsersOnly: unsafe point.pointee.onlyuser > 0, isForAuthoritiesOnly: unsafe point.pointee.onlyCA > 0)
        if scope.isForUsersOnly, scope.isForAuthoritiesOnly { throw .partial }
        guard let place = unsafe point.pointee.distpoint else { return scope }
        // Names of another kind are compared with nothing here, and so cannot tell the list from a part of it.
        guard let names = unsafe cossl_point_names(place) else { throw .partial }
        scope.points = Array(unsafe CertificateNames(reading: names).uriNames.prefix(pointsMax))
        guard !scope.points.isEmpty else { throw .partial }
        return scope
    }

    private static let pointsMax = 16

    private static func refuseIfCritical(_ found: OpaquePointer) throws(RevocationListError) {
        guard unsafe X509_EXTENSION_get_critical(found) != 0 else { return }
        let text: String = unsafe withUnsafeTemporaryAllocation(of: CChar.self, capacity: 80) { buffer in
            guard let start = buffer.baseAddress,
                unsafe OBJ_obj2txt(start, CInt(buffer.count), X509_EXTENSION_get_object(found), 1) > 0
            else { return "?" }
            return unsafe String(cString: start)
        }
        throw .unknownCriticalExtension(oid: text)
    }

    private static func number(_ extensionID: CInt, of crl: OpaquePointer) throws(RevocationListError) -> String? {
        var critical: CInt = 0
        guard let found = unsafe X509_CRL_get_ext_d2i(crl, extensionID, &critical, nil) else {
            // -1: not there. Anything else is one that cannot be read, or is there twice.
            guard critical == -1 else { throw .badNumber }
            return nil
        }
        let number = unsafe found.assumingMemoryBound(to: ASN1_INTEGER.self)
        defer { unsafe ASN1_INTEGER_free(number) }
        let octets = unsafe SerialNumber.octets(number)
        guard let first = octets.first, first < 0x80, octets.count <= SerialNumber.octetsMax + 1 else { throw .badNumber }
        let digits = Hex.encode(octets).drop { $0 == "0" }
        return digits.isEmpty ? "0" : String(digits)
    }

    private static func times(of crl: OpaquePointer) throws(RevocationListError) -> (Int64, Int64) {
        guard let next = unsafe X509_CRL_get0_nextUpdate(crl) else { throw .missingNextUpdate }
        guard let this = unsafe X509_CRL_get0_lastUpdate(crl), let thisAt = unsafe CertificateTime.seconds(this),
            let nextAt = unsafe CertificateTime.seconds(next), thisAt <= nextAt
        else { throw .badTimes }
        return (thisAt, nextAt)
    }

    private static func entries(of crl: OpaquePointer, adding plain: RevocationEntries.Builder) throws(RevocationListError) -> RevocationEntries {
        let entries = unsafe X509_CRL_get_REVOKED(crl)
        var builder: RevocationEntries.Builder = plain
        for index in 0..<max(0, unsafe cossl_revoked_count(entries)) {
            guard let entry = unsafe cossl_revoked_at(entries, index) else { throw .malformed }
            let serial: [UInt8] = unsafe SerialNumber.octets(X509_REVOKED_get0_serialNumber(entry))
            guard builder.add(serial[...], reasonCode: try unsafe reasonCode(of: entry)) else { throw .badSerial }
        }
        return builder.finish()
    }

    /// Also rejects the entry extensions that are not supported.
    private static func reasonCode(of entry: OpaquePointer) throws(RevocationListError) -> UInt8? {
        var code: UInt8?
        for index in 0..<max(0, unsafe X509_REVOKED_get_ext_count(entry)) {
            guard let found = unsafe X509_REVOKED_get_ext(entry, index) else { throw .malformed }
            switch unsafe OBJ_obj2nid(X509_EXTENSION_get_object(found)) {
            case NID_certificate_issuer: throw .indirect
            case NID_crl_reason:
                // ENUMERATED of one octet (RFC 5280 §5.3.1).
                guard let value = unsafe X509_EXTENSION_get_data(found) else { throw .malformed }
                let octets = unsafe Array(UnsafeBufferPointer(start: ASN1_STRING_get0_data(value), count: Int(ASN1_STRING_length(value))))
                if octets.dropLast() == [0x0A, 1] { code = octets.last }
            default: try unsafe refuseIfCritical(found)
            }
        }
        return code
    }
}
