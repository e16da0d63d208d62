import Tokens
import TrustStore

package struct AuthorityFields: Fields {
    package static let summary: String = "A trusted client CA."

    package let fingerprint = Field("fingerprint", .string)
    package let certificate = Field("certificate", .string)
    package let name = Field("name", .string)
    package let type = Field("type", .values(["client", "metrics"]))
    package let restricted = Field("restricted", .boolean)
    package let projects = Field("projects", .strings)
    package let description = Field("description", .string)
    package let crlOverdue = Field("crl_overdue", .values(OverduePolicy.self))
    package let crl = NullableField("crl", .object(CRLFields.self))
    package let crlURL = NullableField("crl_url", .string)
    package let crlRefreshSeconds = Field("crl_refresh_seconds", .integer)
    package let crlFetch = NullableField("crl_fetch", .object(CRLFetchStatusFields.self))
    package let revoked = Field(
        "revoked", .boolean, "Whether the CA's own certificate has been revoked.", absent: false)
    package let propagation = Included<ChangeEffectFields>()
    package let status = OptionalField(
        "status", .values(CertificateStatus.self),
        "The status of this certificate. Another one of the same CA may still admit clients.")
    package let expiresAt = OptionalField("expires_at", .time, "The expiry time of this certificate.")
    package let acceptsClients = OptionalField(
        "accepts_clients", .boolean, "Whether members accept the CA's valid clients that have no trust store entry.")
    package let acceptedUntil = OptionalField(
        "accepted_until", .time, "When that ends, unless a CRL or a CA certificate is renewed.")
    package let crlStatus = OptionalField(
        "crl_status", .values(AuthorityStatus.ListState.self),
        "The CA's revocations are fully enforced only while this is current.")
    package let siblings = OptionalField(
        "siblings", .strings,
        "Fingerprints of the other trusted certificates with the same name and key. They share the CRL.")
    package let problems = OptionalField(
        "problems", .objects(AuthorityProblemFields.self), "The most important one comes first.")
    package let crlCA = AuthorityChangeFields.crlCA
    package let details = Included<CertificateDetailFields>()
    package let impact = Included<AuthorityImpactFields>()

    package init() {}
}

package struct AuthorityProblemFields: Fields {
    package static let summary: String = "Something about a trusted CA that needs attention."

    package let kind = Field("kind", .values(AuthorityProblem.Kind.self))
    package let outcome = Field("outcome", .values(["warning", "failure"]), "The outcome in the doctor's report.")
    package let detail = Field("detail", .string)
    package let advice = Field("advice", .string)

    package init() {}
}

package struct AuthorityImpactFields: Fields {
    package let warnings = OptionalField(
        "warnings", .strings, "After a change to a trusted CA or a CRL: whom it affects.")
    package let warningKinds = OptionalField(
        "warning_kinds", .strings,
        "For each warning, the kind of the CA's problem that it reports, or other. Absent after an import or a fetch of a CRL."
    )

    package init() {}
}

package struct NewAuthorityFields: Fields {
    /// A complete CRL and a delta CRL for each CA of the longest chain.
    package static let listsMax: Int = 32
    package static let bytesMax: Int = 96 << 20

    package let certificate = Field(
        "certificate", .certificate,
        "CA certificate, or a chain of them in any order, as PEM or as base64-encoded DER or PKCS #7. Every CA of a chain gets the same settings. CRLs in it are imported."
    )
    package let name = OptionalField(
        "name", .string, "Display name. In a chain, it names the issuing CA. Default: the certificate's common name.")
    package let type = Field(
        "type", .values(TrustedCertificateType.self), "Type of the CA's clients: client (default) or metrics.",
        absent: "client")
    package let restricted = OptionalField(
        "restricted", .boolean,
        "False makes the CA's clients cluster administrators. A new CA is restricted by default.")
    package let projects = OptionalField("projects", .projects, "Projects that restricted clients may use.")
    package let description = OptionalField("description", .string, "Free-form description.")
    package let crlOverdue = Field(
        "crl_overdue", .values(OverduePolicy.self),
        "How to treat the CA's certificates when its CRL is past nextUpdate, or is missing although the CA has a crl_url or another CA in the chain has a CRL: refuse (default), warn, or ignore-delta, which is like refuse but needs no delta CRL.",
        absent: "refuse")
    package let crlURL = AuthorityChangeFields.crlURL
    package let crlRefreshSeconds = AuthorityChangeFields.crlRefresh(from: AuthorityRecord.listRefreshRange.lowerBound)
    package let crlCA = AuthorityChangeFields.crlCA
    package let crls = OptionalField(
        "crls", .strings(max: Self.listsMax, each: Self.bytesMax),
        "CRL files, as PEM or base64-encoded DER. Each CRL is enforced from the moment that the CA which signed it is trusted."
    )
    package let crlURLs = OptionalField(
        "crl_urls", .strings(max: Self.listsMax),
        "Like crls, but each URL is fetched, and becomes the crl_url of the CA that signed its CRL.")

    package init() {}
}

package struct AuthorityChangeFields: Fields {
    package let name = OptionalField("name", .text, "Display name.")
    package let description = OptionalField(
        "description", .string(max: StateLimits.textBytesMax), "Free-form description.")
    package let restricted = OptionalField(
        "restricted", .boolean,
        "False makes the CA's clients cluster administrators. A new CA is restricted by default.")
    package let projects = OptionalField("projects", .projects, "Projects that restricted clients may use.")
    package let crlOverdue = OptionalField(
        "crl_overdue", .values(OverduePolicy.self),
        "How to treat the CA's certificates when its CRL is overdue: refuse, warn or ignore-delta.")
    package let crlURL = AuthorityChangeFields.crlURL
    package let crlRefreshSeconds = AuthorityChangeFields.crlRefresh(from: 0)
    package let crlCA = AuthorityChangeFields.crlCA

    package init() {}

    // `NewAuthorityFields` has the following fields too.

    fileprivate static let crlCA = OptionalField(
        "crl_ca", .string(max: StateLimits.issuerAuthoritiesMax * StateLimits.blobBytesMax * 2),
        "CA certificate (PEM) for verifying the CRL's HTTPS server. If empty, the system CAs are used.")

    fileprivate static let crlURL = OptionalField(
        "crl_url",
        .string.checked { url in
            guard !url.isEmpty, let rule = RevocationListURL.flaw(in: url) else { return nil }
            return RefusalWording.text(forRule: rule)
        },
        "HTTP or HTTPS URL from which the leader fetches the complete CRL. It also fetches the delta CRL that this announces. The request tries the URL immediately. If empty (default), you import the CRL manually."
    )

    /// - Parameter secondsMin: zero in an update, where that value restores the default interval.
    fileprivate static func crlRefresh(from secondsMin: Int64) -> OptionalField<Int64> {
        let range: ClosedRange<Int64> = AuthorityRecord.listRefreshRange
        return OptionalField(
            "crl_refresh_seconds", .integer(secondsMin...range.upperBound),
            "Interval between CRL fetches in seconds, \(range.lowerBound) to \(range.upperBound). Default: \(AuthorityRecord.listRefreshSecondsDefault). The CRL is fetched sooner when its nextUpdate is near."
        )
    }
}

package struct AuthorityWarningFields: Fields {
    package static let summary: String = "A problem with a CA that was added anyway, or the CAs of a chain."

    package let warning = Field(
        "warning", .string,
        "All warnings in one string. It is empty only beside authorities.")
    package let authorities = OptionalField(
        "authorities", .objects(AuthorityFields.self),
        "For a request with several CAs, or with crls or crl_urls. Each CA follows its issuer.")
    package let impact = Included<AuthorityImpactFields>()
    package let propagation = Included<ChangeEffectFields>()

    package init() {}
}

package struct ImportedCRLsFields: Fields {
    package static let summary: String = "The CRLs that are active after an import."

    package let crls = Field("crls", .objects(CRLFields.self))
    package let propagation = Included<ChangeEffectFields>()
    package let impact = Included<AuthorityImpactFields>()

    package init() {}
}

package struct CRLFields: Fields {
    package static let summary: String = "A certificate revocation list."

    package let number = NullableField("number", .string, "The CRL number in hexadecimal.")
    package let thisUpdate = Field("this_update", .time)
    package let nextUpdate = Field(
        "next_update", .time,
        "With a delta CRL: the later of their two times. With several CRLs: the one that is due first.")
    package let entries = Field("entries", .integer)
    package let sha256 = Field("sha256", .string)
    package let importedAt = OptionalField("imported_at", .time, "Absent for the CRL of the cluster CA.")
    package let importedBy = OptionalField("imported_by", .string)
    package let storedWith = OptionalField(
        "stored_with", .string, "The fingerprint of the CA certificate with which the CRL is stored.")
    package let authority = NullableField(
        "authority", .string, "In the list of all CRLs: the fingerprint of the CA, or null for the cluster CA.",
        mayBeOmitted: true)
    package let issuer = OptionalField("issuer", .string, "In the list of all CRLs: the name of the CA.")
    package let new = OptionalField("new", .boolean, "After a fetch: whether the CRL changed.")
    package let propagation = Included<ChangeEffectFields>()
    package let delta = OptionalField("delta", .object(DeltaCRLFields.self))
    package let keptEntries = OptionalField(
        "kept_entries", .integer,
        "The revocations that only earlier CRLs list. They stay in effect. Absent if there are none.")
    package let impact = Included<AuthorityImpactFields>()

    package init() {}
}

package struct DeltaCRLFields: Fields {
    package static let summary: String = "The delta CRL that is applied to a complete CRL."

    package let number = Field("number", .string, "The CRL number in hexadecimal.")
    package let thisUpdate = Field("this_update", .time)
    package let nextUpdate = Field("next_update", .time)
    package let sha256 = Field("sha256", .string)

    package init() {}
}

package struct CRLFetchStatusFields: Fields {
    package static let summary: String = "One member's attempts to fetch a CRL."

    package let member = Field("member", .string)
    package let attemptedAt = NullableField("attempted_at", .time)
    package let succeededAt = NullableField("succeeded_at", .time)
    package let error = NullableField("error", .string)
    package let failures = Field("failures", .integer)
    package let nextAt = NullableField("next_at", .time)

    package init() {}
}
