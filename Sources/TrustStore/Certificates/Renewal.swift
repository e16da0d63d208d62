/// The renewal state of an entry whose owner replaced the certificate: the previous certificates and the allowed
/// lifetime.
///
/// An owner may replace their key, but gains no access by doing so. Revoking a certificate also revokes all of its
/// renewals, and each renewal must stay within the allowance of the first certificate.
package struct Renewal: Sendable, Equatable, Record {
    /// The limit on the validity of the certificates with which an owner may renew.
    package enum Allowance: Sendable, Equatable {
        /// Renewals must expire by this time, in Unix seconds, which is the expiry of the first certificate.
        case until(Int64)
        /// The first certificate was self-signed and had this lifetime. Each renewal may be valid for as long.
        case spanning(seconds: Int64)

        package func permits(endingAt end: Int64, now: Int64) -> Bool {
            switch self {
            case .until(let last): end <= last
            case .spanning(let seconds): end - now <= seconds
            }
        }
    }

    /// The fingerprints of the previous certificates, oldest first.
    package var former: [String] = []
    package var allowance = Allowance()

    /// Beyond this limit, only the first fingerprint and the most recent ones are kept.
    package static let formerMax = 16

    /// The state after the certificate `fingerprint` is renewed.
    func followed(by fingerprint: String) -> Renewal {
        var former = former
        if former.count >= Self.formerMax { former.remove(at: 1) }
        return Renewal(former: former + [fingerprint], allowance: allowance)
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("former", &former, max: Self.formerMax)
        allowance.fields(&visit)
    }
}

extension Renewal.Allowance: Record {
    init() { self = .until(0) }

    /// Each case is stored as one optional field. The value is rebuilt afterwards, because a visitor may be decoding.
    mutating func fields(_ visit: inout some FieldVisitor) {
        var end: Int64? = if case .until(let end) = self { end } else { nil }
        var seconds: Int64? = if case .spanning(let seconds) = self { seconds } else { nil }
        visit("ends_at", &end)
        visit("span_seconds", &seconds)
        if let end {
            self = .until(end)
        } else {
            self = .spanning(seconds: seconds ?? 0)
        }
    }
}
