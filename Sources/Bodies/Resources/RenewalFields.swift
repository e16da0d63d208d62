import Tokens

package struct CertificateRenewalRequestFields: Fields {
    package let request = Included<RenewalRequestFields>()
    package let force = Field(
        "force", .boolean,
        "If true, renew even if the certificate is not due, and stop trusting it immediately. The key must be new.",
        absent: false)

    package init() {}
}

package struct RenewalScheduleFields: Fields {
    package static let summary: String = "When the holder of a renewable certificate should renew it."

    package let time = Field("time", .time, "The cluster's current time.")
    package let renewAt = Field("renew_at", .time, "The certificate is due if this is not later than time.")
    package let cause = Field(
        "cause", .values(RenewalPermit.Cause.allCases.map(\.rawValue)), "Why the certificate is or will be due.")
    package let authorities = Field(
        "authorities", .strings, "The cluster CA in PEM, followed by the previous CA during a rotation.")

    package init() {}
}
