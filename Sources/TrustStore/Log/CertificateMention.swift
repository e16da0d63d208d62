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
        let type: any Change.Type = type(of: self)
        if certificateChanges.contains(where: { $0 == type }) { return CertificateMention(summary: summary) }
        guard let revocation = self as? Revoke, case .certificate = revocation.target else { return nil }
        return CertificateMention(summary: summary)
    }
}

/// The changes that are always about a certificate or a CA.
private let certificateChanges: [any Change.Type] = [
    NewCertificate.self, IssueCertificate.self, ChangeCertificate.self, RenewCertificate.self, NoteRenewalConflict.self,
    RemoveCertificate.self, NewAddToken.self, RedeemAddToken.self, WithdrawRevocation.self,
    NewAuthority.self, ChangeAuthority.self, RemoveAuthority.self, BeginRevocationList.self, CommitRevocationList.self,
    NoteRevocationListFetch.self,
]
