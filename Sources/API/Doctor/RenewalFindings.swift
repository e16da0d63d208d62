import Bodies
import Crypto
import HashTreeCollections
import Health
import Tokens
import TrustStore

/// Whether a client certificate renews itself or needs an administrator.
extension RenewalStatus {
    init(_ record: TrustedCertificateRecord, in state: TrustState, expiresAt: Int64, at now: Int64) {
        self.init(
            lifetime: CertificateRenewalRules.lifetime(of: record, in: state),
            hasConflict: record.history?.conflictAt != nil, expiresAt: expiresAt,
            at: now)
    }

    /// - Parameter lifetime: nil for a certificate that is not renewable.
    init(lifetime: Int64?, hasConflict: Bool, expiresAt: Int64, at now: Int64) {
        if hasConflict {
            self = .conflict
        } else if let lifetime {
            // A renewal is due when a third of the lifetime is left, and overdue when half of that third has passed.
            let isInLastSixth = expiresAt - now < lifetime / 6
            self = isInLastSixth ? .overdue : .automatic
        } else {
            self = .manual
        }
    }
}

/// The doctor's check of client certificates. It reads every entry, so it must not run on a request loop.
enum RenewalFindings {
    static let check = StateCheck.renewal
    static let expiryCheck = StateCheck.expiry
    static let namesMax = 5
    /// The same period as in the console's overview.
    private static let expiryWarningSeconds: Int64 = 7 * 86_400

    static func all(in view: TokenView, at now: Int64) -> [Finding] {
        var names: [RenewalStatus: [String]] = [:]
        var expiring: [String] = []
        var expiringOfOtherIssuers: [String] = []
        var blocked: [String] = []
        for record in view.state.certificates.values {
            if view.state.isBlockedByConflict(record) { blocked.append(record.name) }
            guard !view.isRevoked(record, at: now) else { continue }
            guard let expiresAt = CertificateEnd.seconds(ofDER: record.certificate) else { continue }
            let status = RenewalStatus(record, in: view.state, expiresAt: expiresAt, at: now)
            // An expired certificate that cannot be renewed is not reported.
            if status == .manual, expiresAt < now { continue }
            names[status, default: []].append(record.name)
            guard status == .manual, expiresAt - now < expiryWarningSeconds else { continue }
            if view.state.issuedCertificates[record.fingerprint] == nil {
                expiringOfOtherIssuers.append(record.name)
            } else {
                expiring.append(record.name)
            }
        }
        let warnings = [
            warning(
                "revoked because two keys claimed the renewal", blocked,
                advice:
                    "Two parties may hold the private key. Run `credence trust remove NAME` and issue a new certificate. "
                    + "If you know that only the owner has the current key, undo the revocation instead."
            ),
            warning(
                "renewed with one key and then requested with another", names[.conflict],
                advice:
                    "Two parties may hold the private key. Run `credence revoke NAME` and issue a new certificate."
            ),
            warning(
                "renewable, but overdue or expired", names[.overdue],
                advice: "Check the timer that runs 'credence trust renew' on the client."),
            warning(
                "not renewable, and expiring within 7 days", expiring, check: expiryCheck,
                advice: "Issue a new certificate, or run `credence trust edit NAME --renewable`."),
            warning(
                "not renewable, and expiring within 7 days", expiringOfOtherIssuers, check: expiryCheck,
                advice:
                    "Get a new certificate from the same issuer, and run `credence trust edit NAME --certificate FILE`."
            ),
        ].compactMap(\.self)
        guard warnings.isEmpty, !names.isEmpty else { return warnings }
        let detail =
            "\(names[.automatic]?.count ?? 0) renewed automatically, \(names[.manual]?.count ?? 0) renewed manually"
        return [Finding(check: check, outcome: .good, detail: detail)]
    }

    /// The first few names, and the number of the others.
    static func list(_ names: [String]) -> String {
        let more: String = names.count > namesMax ? " and \(names.count - namesMax) more" : ""
        return names.sorted().prefix(namesMax).joined(separator: ", ") + more
    }

    private static func warning(_ problem: String, _ names: [String]?, check: String = Self.check, advice: String)
        -> Finding?
    {
        guard let names, !names.isEmpty else { return nil }
        return Finding(
            check: check, outcome: .warning,
            detail: "\(problem): \(list(names))", advice: advice,
            alarm: "a-client-certificate-needs-attention")
    }
}
