import Bodies
import Cluster
import HashTreeCollections
import JOSE
import Tokens
import TrustStore

/// Undoes one revocation, and reports what still rejects its target.
enum Withdrawal {
    static func perform(_ exchange: Exchange) async throws(Problem) -> Answer {
        let id = exchange.parameter("id")
        let record: BroadRevocationRecord? = try await exchange.latestView().state.broadRevocation(id: id)
        _ = try await exchange.propose(WithdrawRevocation(id: id))
        let view: TokenView = exchange.member.view.tokens
        let now: Int64 = exchange.member.time.roughSeconds
        var result = Body<WithdrawalResultFields>()
        if let record {
            result.undone = RevocationDescription.broad(record).body(in: view.state)
            let warnings: [String]? = try? await exchange.offLoop { obstacles(to: record.target, in: view, at: now) }
            result.warnings = warnings ?? ["The member was too busy to check for other revocations."]
        }
        let answer = Answer.sync(result.json)
        guard case .certificate(let fingerprint)? = record?.target else { return answer }
        let current: String = view.state.certificateEntry(everNamed: fingerprint)?.fingerprint ?? fingerprint
        return answer.notingAccess(ofCertificate: current, exchange).notingAccess(ofAuthority: fingerprint, exchange)
    }

    /// Returns one sentence for each reason why the target, or its credentials, are still rejected.
    private static func obstacles(to target: RevocationTarget, in view: TokenView, at now: Int64) -> [String] {
        var warnings: [String] = []
        if let other: BroadRevocationRecord = view.state.broadRevocations[target.name] {
            warnings.append("Another revocation still applies. To undo it too, run `credence revoke undo \(other.id)`.")
        }
        let holder: Match
        switch target {
        case .subject(let subject, _):
            holder = .holder(subject)
            if view.state.suspension(of: subject) != nil {
                warnings.append(
                    "The subject is suspended. To resume it, run `\(Remedy.resume(subject: subject).command)`.")
            }
        case .certificate(let fingerprint), .formerCertificate(let fingerprint, _):
            holder = .known(.certificate, id: fingerprint)
        case .key, .everything, .issuer, .session, .formerAuthority: return warnings
        }
        let items = AccessGraph(of: holder, in: view, at: now).items
        // Descendants (`isMade`) and deleted certificates are not counted.
        let revokedCount: Int64 = items.filter { !$0.isMade && !$0.isDeleted && $0.standing == .revoked }.total
        if revokedCount != 0 {
            warnings.append(
                "Other revocations still cover \(revokedCount) of its stored credentials. See `credence revoke list`.")
        }
        return warnings
    }
}
