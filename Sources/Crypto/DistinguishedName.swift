internal import COpenSSL

/// Subjects with a common name, all that this program writes or reads in an X509_NAME.
enum DistinguishedName {
    /// RFC 5280 appendix A: ub-common-name.
    static let commonNameCharactersMax = 64

    /// The most specific common name, such as `alice` in DC=corp, CN=Users, CN=alice.
    static func commonName(of name: OpaquePointer) -> String? {
        let kinds: [CInt] = (0..<(unsafe X509_NAME_entry_count(name))).map { index in
            unsafe OBJ_obj2nid(X509_NAME_ENTRY_get_object(X509_NAME_get_entry(name, index)))
        }
        // A name starts at the root of the directory. Some CAs encode it in the opposite order, in which LDAP prints it.
        let roots: [CInt?] = [NID_domainComponent, NID_countryName]
        let isReversed: Bool = roots.contains(kinds.last) && !roots.contains(kinds.first)
        guard let position = isReversed ? kinds.firstIndex(of: NID_commonName) : kinds.lastIndex(of: NID_commonName) else { return nil }
        let index = CInt(position)
        guard let entry = unsafe X509_NAME_get_entry(name, index),
            let data = unsafe X509_NAME_ENTRY_get_data(entry)
        else { return nil }
        var utf8: UnsafeMutablePointer<UInt8>?
        let count = unsafe ASN1_STRING_to_UTF8(&utf8, data)
        guard count >= 0, let utf8 = unsafe utf8 else {
            OpenSSLErrorQueue.clear()
            return nil
        }
        defer { unsafe CRYPTO_free(utf8, "", 0) }
        return unsafe String(validating: UnsafeBufferPointer(start: utf8, count: Int(count)), as: UTF8.self)
    }

    /// Returns a new name with only CN=`commonName`. The caller frees it.
    static func make(_ commonName: String) throws(CryptoError) -> OpaquePointer {
        let bytes = Array(commonName.utf8)
        guard (1...commonNameCharactersMax).contains(bytes.count), bytes.allSatisfy({ $0 >= 0x20 && $0 != 0x7f }) else {
            throw .malformed(.certificateName)
        }
        guard let name = unsafe X509_NAME_new() else { throw OpenSSLErrorQueue.drain("certificate subject") }
        guard unsafe X509_NAME_add_entry_by_NID(name, NID_commonName, MBSTRING_UTF8, bytes, CInt(bytes.count), -1, 0) == 1 else {
            unsafe X509_NAME_free(name)
            throw OpenSSLErrorQueue.drain("certificate subject")
        }
        return unsafe name
    }
}
