package import JOSE

/// The client certificates or the trusted CA that a change is about. It depends only on the change, so an index of the
/// audit log stays valid when they are renamed or removed.
package struct CertificateMention: Sendable {
    private static let indexedDigitsCount: Int = 12

    /// The certificate that the change affects, followed by its replacement if there is one.
    package let fingerprints: [String]
    /// Nil unless the change has the name of the entry or the CA.
    package let name: String?

    /// - Parameter summary: That of a change about a certificate.
    package init(summary: JSONObject) {
        fingerprints = ["fingerprint", "authority", "replaced_by"].compactMap { summary[$0]?.stringValue }
        name = summary["name"]?.stringValue
    }

    /// The keys under which an index of the audit log stores the change.
    package var indexKeys: [String] {
        fingerprints.map(Self.indexKey(ofFingerprint:)) + [name.map(Self.indexKey(ofName:))].compactMap(\.self)
    }

    /// It uses only the digits that lists show, so that those find a certificate after its removal too.
    package static func indexKey(ofFingerprint digits: String) -> String {
        "\0fingerprint \(digits.prefix(indexedDigitsCount))"
    }

    /// It differs from the key of a subject, which can have very many entries.
    package static func indexKey(ofName name: String) -> String { "\0certificate \(name)" }
}

extension Change {
    package var certificateMention: CertificateMention? {
        switch self {
        case is NewCertificate, is IssueCertificate, is ChangeCertificate, is RenewCertificate, is NoteRenewalConflict,
            is RemoveCertificate, is NewAddToken, is RedeemAddToken, is WithdrawRevocation:
            CertificateMention(summary: summary)
        case is NewAuthority, is ChangeAuthority, is RemoveAuthority, is BeginRevocationList, is CommitRevocationList,
            is NoteRevocationListFetch:
            CertificateMention(summary: summary)
        case let revocation as Revoke:
            if case .certificate = revocation.target { CertificateMention(summary: summary) } else { nil }
        default: nil
        }
    }
}
