import HashTreeCollections

/// The syntax of the names of issuers and of their rules.
package enum IssuerName {
    package static let lengthMax = 64
    package static let rule =
        "must be 1 to \(lengthMax) lower-case letters, digits, dots, hyphens or underscores, and begin with a letter or digit"
    /// Reserved, because the subjects of other kinds of tokens have this prefix.
    private static let reserved = ["imported"]

    package static func isValid(_ name: String) -> Bool {
        guard let first = name.utf8.first, isAlphanumeric(first) else { return false }
        guard name.utf8.count <= lengthMax, !reserved.contains(name) else { return false }
        return name.utf8.allSatisfy { isAlphanumeric($0) || "._-".utf8.contains($0) }
    }

    private static func isAlphanumeric(_ byte: UInt8) -> Bool {
        switch byte {
        case UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "a")...UInt8(ascii: "z"): true
        default: false
        }
    }

    /// The `NAME` of a subject `NAME:SUB`, or nil if the subject has no colon.
    ///
    /// The split is by bytes, because a combining mark after the colon would hide it from `String`.
    package static func prefix(ofSubject subject: String) -> String? {
        let name = subject.utf8.prefix { $0 != UInt8(ascii: ":") }
        return name.count < subject.utf8.count ? String(decoding: name, as: UTF8.self) : nil
    }
}

extension TrustState {
    /// The trusted issuer of a subject of the form `ISSUER:NAME`.
    package func issuer(ofPrefixedSubject subject: String) -> IssuerRecord? {
        guard let name: String = IssuerName.prefix(ofSubject: subject) else { return nil }
        return issuers[name]
    }
}
