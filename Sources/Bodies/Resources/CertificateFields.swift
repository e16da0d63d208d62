import Tokens
import TrustStore

package struct CertificateFields: Fields {
    package static let summary: String = "A trusted client certificate, or the certificate of a member."

    package let fingerprint = Field("fingerprint", .string)
    package let name = Field("name", .string)
    package let type = Field("type", .values(["client", "metrics", "server"]))
    package let certificate = Field("certificate", .string, "The certificate in PEM.")
    package let restricted = Field("restricted", .boolean)
    package let projects = Field("projects", .strings)
    package let description = Field("description", .string)
    package let role = OptionalField(
        "role", .string, "The role through which the certificate was issued, while that role exists.")
    package let roleID = OptionalField(
        "role_id", .string,
        "The ID of the role through which the certificate was issued, even if that role was removed.")
    package let renewable = OptionalField(
        "renewable", .boolean, "Whether the holder can renew it. Absent for the certificate of a member.")
    package let renewsForSeconds = NullableField(
        "renews_for_seconds", .integer,
        "The lifetime of each renewed certificate. Null if it is not renewable, or if its role no longer allows it.",
        mayBeOmitted: true)
    package let formerFingerprints = OptionalField(
        "former_fingerprints", .strings,
        "Certificates that the holder has replaced or renewed, as far as the cluster remembers them.")
    package let firstFingerprint = OptionalField(
        "first_fingerprint", .string, "The fingerprint before the first renewal. Renewals do not change it.")
    package let previous = NullableField(
        "previous",
        .object(PreviousCertificateFields.self).documented(as: .object(PreviousCertificateFields.responseProperties)),
        "The certificate that the last renewal replaced.", mayBeOmitted: true)
    package let revoked = OptionalField("revoked", .boolean, "Absent for the certificate of a member.")
    package let use = Included<LastUseFields>()
    package let status = OptionalField(
        "status", .values(CertificateStatus.self),
        "Members accept the certificate only while it is active. Absent for the certificate of a member.")
    package let statusDetail = OptionalField(
        "status_detail", .string, "The cause, if a CRL or the lack of one rejects the certificate.")
    package let details = Included<CertificateDetailFields>()
    package let expiresAt = OptionalField("expires_at", .time, CertificateDetailFields.omission)
    package let issuedByCluster = OptionalField(
        "issued_by_cluster", .boolean,
        "Whether the cluster CA issued this client certificate. \(CertificateDetailFields.omission)")

    package init() {}
}

/// What a certificate says about itself.
package struct CertificateDetailFields: Fields {
    static let omission: String = "The list of trusted certificates omits it."

    package let subject = OptionalField("subject", .string, "The subject (RFC 2253). \(Self.omission)")
    package let issuer = OptionalField("issuer", .string, "The issuer (RFC 2253). \(Self.omission)")
    package let serial = OptionalField("serial", .string, "The serial number in hexadecimal. \(Self.omission)")
    package let notBefore = OptionalField("not_before", .time, Self.omission)

    package init() {}
}

package struct PreviousCertificateFields: Fields {
    package let fingerprint = Field("fingerprint", .string)
    package let trustedUntil = Field("trusted_until", .time)

    package init() {}
}

/// The fields that a request can give when it creates or updates a trust store entry.
package struct CertificateEntryFields: Fields {
    package let name = OptionalField("name", .string, "Display name. Default: the certificate's common name.")
    package let type = OptionalField(
        "type", .string,
        "client (the default), or metrics for a certificate that may only read metrics. Cannot be changed later.")
    package let restricted = OptionalField(
        "restricted", .boolean, "False makes the client a cluster administrator. A new entry is restricted by default.")
    package let projects = OptionalField("projects", .projects, "Projects that a restricted certificate may use.")
    package let description = OptionalField("description", .string, "Free-form description.")
    package let certificate = OptionalField(
        "certificate", .certificate,
        "Certificate, as PEM or base64-encoded DER. In an update, it replaces the entry's certificate.")

    package init() {}
}

package struct NewCertificateFields: Fields {
    private static let tokenBytesMax: Int = 16 << 10

    package let entry = Included<CertificateEntryFields>()
    package let token = Field("token", .boolean, "If true, create an enrollment token.", absent: false)
    package let trustToken = OptionalField(
        "trust_token", .string(max: Self.tokenBytesMax), "Enrollment token to redeem.")
    package let password = OptionalField(
        "password", .string(max: Self.tokenBytesMax), "Alias of trust_token, used by older clients.")
    package let renewable = OptionalField(
        "renewable",
        .boolean.checked { $0 ? "can be true only for a certificate from POST /1.0/certificates/issue" : nil },
        isDocumented: false)

    package init() {}
}

package struct CertificateChangeFields: Fields {
    package let entry = Included<CertificateEntryFields>()
    package let renewable = OptionalField(
        "renewable", .boolean,
        "Whether the holder can renew a certificate from the cluster CA. If omitted, it is unchanged.")
    package let certificateRequest = OptionalField(
        "certificate_request", .certificate,
        "Required when a non-administrator renews their own certificate: a PKCS #10 request in PEM, signed with the new certificate's key, with the old certificate's fingerprint as its common name."
    )

    package init() {}
}

package struct IssueRequestFields: Fields {
    package static let daysDefault: Int64 = 90
    private static let daysRange: ClosedRange<Int64> = 1...825

    package let name = Field(
        "name", .string(min: 1), "Common name of the certificate and name of its trust store entry, at most 64 bytes.")
    package let request = Included<RenewalRequestFields>()
    package let days = OptionalField(
        "days", .integer(Self.daysRange),
        "Validity in days, \(Self.daysRange.lowerBound) to \(Self.daysRange.upperBound). Default: \(Self.daysDefault).")
    package let expiresIn = OptionalField(
        "expires_in", .integer(CertificateRenewalRules.lifetimeSecondsRange),
        "Validity in seconds, from \(CertificateRenewalRules.lifetimeSecondsRange.lowerBound). Use it instead of days.")
    package let renewable = Field(
        "renewable", .boolean,
        "If true, the holder can renew the certificate. If a role issues it, it renews only while the role allows it.",
        absent: false
    )
    package let restricted = OptionalField(
        "restricted", .boolean, "False makes the client a cluster administrator. A new entry is restricted by default.")
    package let projects = OptionalField("projects", .projects, "Projects that a restricted certificate may use.")
    package let description = OptionalField("description", .string, "Free-form description.")

    package init() {}
}

package struct RenewalRequestFields: Fields {
    package let certificateRequest = Field(
        "certificate_request", .certificate, "PKCS #10 request in PEM. Only its public key is used.")

    package init() {}
}

package struct IssuedCertificateFields: Fields {
    package static let summary: String = "A client certificate that the cluster CA issued."

    package let fingerprint = Field("fingerprint", .string)
    package let certificate = Field("certificate", .string, "The certificate in PEM.")
    package let name = Field("name", .string)
    package let serial = NullableField("serial", .string)
    package let expiresAt = NullableField("expires_at", .time)
    package let authority = Field("authority", .string, "The certificate of the cluster CA in PEM.")
    package let recoveryCertificate = OptionalField(
        "recovery_certificate", .string,
        "Only from a renewal during a CA rotation: a certificate in PEM for the same key. If a backup from before the rotation is restored, present it for the next renewal."
    )

    package init() {}
}
