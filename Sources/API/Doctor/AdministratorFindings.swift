import HashTreeCollections
import Health
import Tokens
import TrustStore

/// The doctor's check for administrators that an operator may not have intended. It reads every trust store entry.
enum AdministratorFindings {
    static func all(in view: TokenView, at now: Int64) -> [Finding] {
        let state: TrustState = view.state
        let authorities: [AuthorityRecord] = state.authorities.values.filter { record in
            record.access == .administrator && view.standing(of: record, at: now) != .revoked
        }
        let certificates: [TrustedCertificateRecord] = state.certificates.values.filter {
            $0.access == .administrator && !$0.projects.isEmpty && !view.isRevoked($0, at: now)
        }
        let tokens: [AddTokenRecord] = state.addTokens.values.filter {
            !$0.isRestricted && !$0.projects.isEmpty && !$0.isExpired(at: now)
        }
        return [
            warning(
                "every client of these CAs is a cluster administrator", authorities.map(\.name),
                advice: "Unless that is intended, run credence authority edit NAME --restricted."),
            warning(
                "these certificates have projects, but are unrestricted administrators", certificates.map(\.name),
                advice: "Run credence trust edit NAME with --restricted, or with --project '' to keep the access."),
            warning(
                "these enrollment tokens have projects, but add unrestricted administrators", tokens.map(\.name),
                advice: "Run credence trust revoke-token NAME, and create a new token with --restricted."),
        ].compactMap(\.self)
    }

    private static func warning(_ problem: String, _ names: [String], advice: String) -> Finding? {
        guard !names.isEmpty else { return nil }
        return Finding(
            check: StateCheck.administrators, outcome: .warning, detail: "\(problem): \(RenewalFindings.list(names))",
            advice: advice, alarm: "an-administrator-may-be-unintended")
    }
}
