package import JOSE
import Tokens

package struct HealthFields: Fields {
    package static let summary: String = "The result of a successful health check."

    package let status = Field("status", .values(["ok", "ready"]))
    package let warning = OptionalField("warning", .string, "Present if the member is serving from stale state.")

    package init() {}
}

package struct FindingFields: Fields {
    package static let summary: String = "The result of one health check."

    package let check = Field("check", .string)
    package let outcome = Field("outcome", .values(["ok", "warning", "failure", "skipped"]))
    package let detail = Field("detail", .string)
    package let advice = Field("advice", .string, "What to do. Empty if no action is needed.", absent: "")
    package let alarm = NullableField("alarm", .string, "The anchor of the runbook section that explains the problem.")

    package init() {}
}

package struct MetricsHistoryFields: Fields {
    package static let summary: String = "Recent metrics of a member. Each series has one value per step."
    private static let series: FieldKind<JSON> = .any.documented(as: .array(.nullable(.integer)))

    package let member = Field("member", .string)
    package let step = Field("step", .integer)
    package let from = Field("from", .time)
    package let accepted = Field("accepted", Self.series)
    package let refused = Field("refused", .map(Self.series.form.schema), "Rejected tokens by reason.")
    package let answers = Field("answers", .map(Self.series.form.schema), "Responses by status class, such as 2xx.")
    package let p50Us = Field("p50_us", Self.series)
    package let p99Us = Field("p99_us", Self.series)
    package let changes = Field("changes", Self.series)
    package let logBytes = Field("log_bytes", Self.series)
    package let stateBytes = Field("state_bytes", Self.series)
    package let auditBytes = Field("audit_bytes", Self.series)
    package let freeBytes = Field("free_bytes", Self.series)

    package init() {}
}

package struct ExpiryPageFields: Fields {
    package static let summary: String = "One page of trusted items, by expiry time."

    package let total = Field("total", .integer, "The number of items on all pages, or -1 with totals=false.")
    package let weeks = Field(
        "weeks", .array(.array(.integer)),
        "For each coming week: the number of expiring items that are renewed automatically, and of the others. Empty with totals=false."
    )
    package let items = Field("items", .objects(ExpiringItemFields.self))
    package let nextAfter = NullableField(
        "next_after", .string, "The value of after for the next page, or null on the last page.")

    package init() {}
}

package struct ExpiringItemFields: Fields {
    package static let summary: String = "A trusted item and its expiry time."

    package let kind = Field("kind", .values(ExpiringKind.self))
    package let id = Field("id", .string)
    package let name = Field("name", .string)
    package let may = Field("may", .string, "The access that the item grants.")
    package let endsAt = NullableField("ends_at", .time)
    package let renews = Field("renews", .boolean)
    package let renewalStatus = OptionalField(
        "renewal_status", .values(RenewalStatus.self), "Only for client certificates.")
    package let use = Included<ClientUseFields>()
    package let subject = OptionalField("subject", .string, "Only for tokens.")
    package let status = OptionalField(
        "status", .values(CertificateStatus.self), "Only for client certificates and trusted CAs.")
    package let administrator = OptionalField(
        "administrator", .boolean, "Only for enrollment tokens: whether the new client is a cluster administrator.")
    package let projects = OptionalField("projects", .strings, "Only for restricted client certificates.")
    package let issuerName = OptionalField(
        "issuer_name", .string, "Only for client certificates, with issuers=true: the common name of the issuer.")

    package init() {}
}

package enum ExpiringKind: String, Sendable, CaseIterable {
    case certificate, token, client, authority, key, member
    case addToken = "add_token"
    case joinToken = "join_token"
    /// The cluster CA and the server certificate.
    case cluster
}

package enum RenewalStatus: String, Sendable, CaseIterable {
    /// A certificate is `automatic` if its holder can renew it, and `manual` otherwise.
    case manual, automatic
    /// It is renewable, but its holder has used up half of the time in which it should renew.
    case overdue
    /// The previous certificate tried to renew with another key.
    case conflict
}
