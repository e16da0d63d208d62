import Bodies
import Cluster
import HashTreeCollections
import JOSE
import Tokens
import TrustStore

/// Undoes one revocation, and reports what still rejects its target.
enum Withdrawal {
    static func perform(_ exchange: Exchange) async throws(Problem) -> Answer {
        let record: BroadRevocationRecord? = try await exchange.latestView().state.broadRevocation(
            id: exchange.parameter("id"))
        _ = try await exchange.propose(WithdrawRevocation(id: exchange.parameter("id")))
        let view: TokenView = exchange.member.view.tokens
        let now: Int64 = exchange.member.time.roughSeconds
        var result = Body<WithdrawalResultFields>()
        if let record {
            result.undone = RevocationDescription.broad(record).body(in: view.state)
            let found: [String]? = try? await exchange.offLoop { obstacles(to: record.target, in: view, at: now) }
            result.warnings = found ?? ["The member was too busy to check for other revocations."]
        }
        result.effect = await exchange.effect(
            wait: exchange.query.isGiven("wait", as: "everywhere") ? "everywhere" : nil)
        let answer = Answer.sync(result.json)
        guard case .certificate(let fingerprint)? = record?.target else { return answer }
        let current: String = view.state.certificateEntry(everNamed: fingerprint)?.fingerprint ?? fingerprint
        return answer.notingAccess(ofCertificate: current, exchange).notingAccess(ofAuthority: fingerprint, exchange)
    }

    private static func obstacles(to target: RevocationTarget, in view: TokenView, at now: Int64) -> [String] {
        var found: [String] = []
        if let other: BroadRevocationRecord = view.state.broadRevocations[target.name] {
            found.append("Another revocation still applies. To undo it too, run `credence revoke undo \(other.id)`.")
        }
        let holder: Match
        switch target {
        case .subject(let subject, _):
            holder = .holder(subject)
            if view.state.suspension(of: subject) != nil {
                found.append(
                    "The subject is suspended. To resume it, run `\(Remedy.resume(subject: subject).command)`.")
            }
        case .certificate(let fingerprint), .formerCertificate(let fingerprint, _):
            holder = .known(.certificate, id: fingerprint)
        case .key, .everything, .issuer, .session, .formerAuthority: return found
        }
        let count: Int64 = AccessGraph(of: holder, in: view, at: now).items.filter {
            !$0.isMade && !$0.isDeleted && $0.standing == .revoked
        }.total
        return count == 0
            ? found
            : found + ["Other revocations still cover \(count) of its stored credentials. See `credence revoke list`."]
    }
}
