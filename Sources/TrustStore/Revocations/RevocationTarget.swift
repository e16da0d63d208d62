import JOSE
import Notation

/// What one revocation takes back besides a single token.
package enum RevocationTarget: Sendable, Hashable {
    /// All tokens of a subject that were issued up to a time (Unix seconds, that second included).
    case subject(String, before: Int64)
    /// A client certificate: its TLS connections, what its key signed, and tokens bound to it. Also one that was never trusted.
    case certificate(fingerprint: String)
    /// All tokens of one signing key, for good.
    case key(kid: String)
    /// Every token issued up to a time (Unix seconds, that second included), whoever signed it.
    case everything(before: Int64)
    /// All tokens of another issuer, by his name here, that he issued up to a time (Unix seconds, that second included).
    case issuer(String, before: Int64)
    /// All tokens of one session at another issuer, by their `sid`. Remembered until a time, after which none of them lives.
    case session(String, issuer: String, until: Int64)
    /// A certificate that had an entry of its own, until it is over: no authority admits it in the entry's place. Left
    /// where an entry is removed or given another certificate; gone when the certificate is trusted again.
    case formerCertificate(fingerprint: String, until: Int64)
    /// A revoked authority that was removed, by its name: whoever it issued, by whichever certificate and key under that
    /// name, is admitted by nobody above it.
    case formerAuthority(name: String)

    /// As programs see it too.
    package enum Kind: String, Sendable, FieldValue {
        case subject, certificate, key, everything, issuer, session
        case formerCertificate = "former_certificate"
        case formerAuthority = "former_authority"
    }

    package var kind: Kind {
        switch self {
        case .subject: .subject
        case .certificate: .certificate
        case .key: .key
        case .everything: .everything
        case .issuer: .issuer
        case .session: .session
        case .formerCertificate: .formerCertificate
        case .formerAuthority: .formerAuthority
        }
    }

    /// The name that it is stored and looked up by. There is one revocation for each: a later one replaces it.
    package var name: String {
        switch self {
        case .subject(let subject, _): Self.name(ofSubject: subject)
        case .certificate(let fingerprint): Self.name(ofCertificate: fingerprint)
        case .key(let kid): "key:\(kid)"
        case .everything: Self.nameOfEverything
        case .issuer(let name, _): Self.name(ofIssuer: name)
        case .session(let id, let issuer, _): Self.name(ofSession: id, issuer: issuer)
        case .formerCertificate(let fingerprint, _): Self.name(ofFormerCertificate: fingerprint)
        case .formerAuthority(let name): Self.name(ofFormerAuthority: name)
        }
    }

    /// Subjects are any text. Encoded, because Swift compares strings by Unicode equivalence, and two subjects that look
    /// alike are two.
    package static func name(ofSubject subject: String) -> String {
        var name: [UInt8] = []
        name.reserveCapacity(12 + subject.utf8.count * 4 / 3)
        name += "subject:".utf8
        Base64URL.encode(subject.utf8.span, into: &name)
        return String(decoding: name, as: UTF8.self)
    }

    package static func name(ofCertificate fingerprint: String) -> String { certificatePrefix + fingerprint }

    /// Nil for the name of another kind of target.
    static func fingerprint(ofName name: String) -> String? {
        name.hasPrefix(certificatePrefix) ? String(name.dropFirst(certificatePrefix.count)) : nil
    }

    private static let certificatePrefix = "certificate:"

    package static let nameOfEverything = "everything"

    package static func name(ofIssuer name: String) -> String { "issuer:" + name }

    package static func name(ofSession id: String, issuer: String) -> String {
        "session:\(issuer):" + Base64URL.encode(Array(id.utf8))
    }

    package static func name(ofFormerCertificate fingerprint: String) -> String { "former_certificate:" + fingerprint }

    /// - Parameter name: `Certificate.issuerName`.
    package static func name(ofFormerAuthority name: String) -> String { "former_authority:" + name }

    /// Issued in this second or earlier is revoked; nil where the time of issue does not matter.
    package var before: Int64? {
        switch self {
        case .subject(_, let before), .everything(let before), .issuer(_, let before): before
        case .session, .certificate, .key, .formerCertificate, .formerAuthority: nil
        }
    }

    /// A token that was once revoked is never accepted again, so only what names holders can be taken back.
    package var canBeWithdrawn: Bool {
        switch self {
        case .subject, .certificate, .formerCertificate, .formerAuthority: true
        case .key, .everything, .issuer, .session: false
        }
    }
}

extension RevocationTarget: Record {
    init() { self = .everything(before: 0) }

    mutating func fields(_ visit: inout some FieldVisitor) {
        var kind = kind
        visit("kind", &kind)
        switch kind {
        case .subject:
            var (subject, before) = ("", before ?? 0)
            if case .subject(let known, _) = self { subject = known }
            visit("subject", &subject, .text)
            visit("before", &before, .time)
            self = .subject(subject, before: before)
        case .certificate:
            var fingerprint = ""
            if case .certificate(let known) = self { fingerprint = known }
            visit("fingerprint", &fingerprint, .fingerprint)
            self = .certificate(fingerprint: fingerprint)
        case .key:
            var kid = ""
            if case .key(let known) = self { kid = known }
            visit("kid", &kid, .key)
            self = .key(kid: kid)
        case .everything:
            var before = before ?? 0
            visit("before", &before, .time)
            self = .everything(before: before)
        case .issuer:
            var (name, before) = ("", before ?? 0)
            if case .issuer(let known, _) = self { name = known }
            visit("issuer", &name, .issuerName)
            visit("before", &before, .time)
            self = .issuer(name, before: before)
        case .session:
            var (id, issuer, until) = ("", "", Int64(0))
            if case .session(let known, let name, let end) = self { (id, issuer, until) = (known, name, end) }
            visit("issuer", &issuer, .issuerName)
            visit("session", &id, .text)
            visit("until", &until)
            self = .session(id, issuer: issuer, until: until)
        case .formerCertificate:
            var (fingerprint, until) = ("", Int64(0))
            if case .formerCertificate(let known, let end) = self { (fingerprint, until) = (known, end) }
            visit("fingerprint", &fingerprint, .fingerprint)
            visit("until", &until)
            self = .formerCertificate(fingerprint: fingerprint, until: until)
        case .formerAuthority:
            var name = ""
            if case .formerAuthority(let known) = self { name = known }
            visit("name", &name, .key)
            self = .formerAuthority(name: name)
        }
    }
}
