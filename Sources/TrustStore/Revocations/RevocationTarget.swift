import JOSE
import Notation

/// The target of a revocation that is not for a single token.
package enum RevocationTarget: Sendable, Hashable {
    /// All tokens of a subject that were issued up to a time (Unix seconds, that second included).
    case subject(String, before: Int64)
    /// A client certificate, including its TLS connections, the tokens that its key signed, and the tokens bound to it.
    /// The certificate need not ever have been trusted.
    case certificate(fingerprint: String)
    /// All tokens of one signing key, permanently.
    case key(kid: String)
    /// Every token issued up to a time (Unix seconds, that second included), regardless of its signer.
    case everything(before: Int64)
    /// All tokens that the named external issuer issued up to a time (Unix seconds, that second included).
    case issuer(String, before: Int64)
    /// All tokens of one session (`sid`) at an external issuer. It is kept until `until`, when they have all expired.
    case session(String, issuer: String, until: Int64)
    /// A certificate that had its own trust store entry. No trusted CA accepts it until it expires. This is created
    /// when an entry is removed or gets another certificate, and deleted when the certificate is trusted again.
    case formerCertificate(fingerprint: String, until: Int64)
    /// The name of a revoked CA that was removed. No CA above it accepts certificates issued under that name,
    /// regardless of the CA certificate and key.
    case formerAuthority(name: String)

    /// The raw values also appear in the API.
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

    /// The key under which the revocation is stored and looked up. Each name refers to one revocation at a time.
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

    /// A subject can be any string. It is encoded because Swift compares strings by Unicode equivalence, and subjects
    /// with different bytes must stay distinct.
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

    /// Tokens issued in this second or earlier are revoked. Nil if the issue time does not matter.
    package var before: Int64? {
        switch self {
        case .subject(_, let before), .everything(let before), .issuer(_, let before): before
        case .session, .certificate, .key, .formerCertificate, .formerAuthority: nil
        }
    }

    /// Whether the target has a cutoff, and a token that was issued in this second falls under it.
    func covers(issueTime: Int64) -> Bool {
        guard let before else { return false }
        return issueTime <= before
    }

    /// Whether this target includes every token of another target with the same name. A target without a cutoff covers
    /// tokens of any issue time.
    func includes(_ other: RevocationTarget) -> Bool { (before ?? .max) >= (other.before ?? .max) }

    /// True for subjects, certificates and CAs. For all tokens, it depends on `BroadRevocationRecord.isReversible`.
    var canAlwaysBeWithdrawn: Bool {
        switch self {
        case .subject, .certificate, .formerCertificate, .formerAuthority: true
        case .key, .everything, .issuer, .session: false
        }
    }
}

extension RevocationTarget: Record {
    init() { self = .everything(before: 0) }

    mutating func fields(_ visit: inout some FieldVisitor) {
        var flat = FlatTarget(self)
        visit("kind", &flat.kind)
        switch flat.kind {
        case .subject:
            visit("subject", &flat.subject, .text)
            visit("before", &flat.before, .time)
            self = .subject(flat.subject, before: flat.before)
        case .certificate:
            visit("fingerprint", &flat.fingerprint, .fingerprint)
            self = .certificate(fingerprint: flat.fingerprint)
        case .key:
            visit("kid", &flat.kid, .key)
            self = .key(kid: flat.kid)
        case .everything:
            visit("before", &flat.before, .time)
            self = .everything(before: flat.before)
        case .issuer:
            visit("issuer", &flat.issuer, .issuerName)
            visit("before", &flat.before, .time)
            self = .issuer(flat.issuer, before: flat.before)
        case .session:
            visit("issuer", &flat.issuer, .issuerName)
            visit("session", &flat.session, .text)
            visit("until", &flat.until)
            self = .session(flat.session, issuer: flat.issuer, until: flat.until)
        case .formerCertificate:
            visit("fingerprint", &flat.fingerprint, .fingerprint)
            visit("until", &flat.until)
            self = .formerCertificate(fingerprint: flat.fingerprint, until: flat.until)
        case .formerAuthority:
            visit("name", &flat.authorityName, .key)
            self = .formerAuthority(name: flat.authorityName)
        }
    }

    /// The payloads of all cases as variables, because a visitor cannot modify the payload of an enum in place.
    private struct FlatTarget {
        var kind: Kind
        var subject: String = ""
        var fingerprint: String = ""
        var kid: String = ""
        var issuer: String = ""
        var session: String = ""
        var authorityName: String = ""
        var before: Int64
        var until: Int64 = 0

        init(_ target: RevocationTarget) {
            kind = target.kind
            before = target.before ?? 0
            switch target {
            case .subject(let subject, _): self.subject = subject
            case .certificate(let fingerprint): self.fingerprint = fingerprint
            case .key(let kid): self.kid = kid
            case .everything: break
            case .issuer(let issuer, _): self.issuer = issuer
            case .session(let session, let issuer, let until):
                self.session = session
                self.issuer = issuer
                self.until = until
            case .formerCertificate(let fingerprint, let until):
                self.fingerprint = fingerprint
                self.until = until
            case .formerAuthority(let name): authorityName = name
            }
        }
    }
}
