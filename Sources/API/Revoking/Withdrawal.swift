import Bodies
import Cluster
import HashTreeCollections
import JOSE
import Tokens
import TrustStore

/// Undoes one revocation, and reports what stays revoked.
enum Withdrawal {
    static func perform(_ exchange: Exchange) async throws(Problem) -> Answer {
        let id = exchange.parameter("id")
        let before: TrustState = try await exchange.latestView().state
        let undone: RevocationDescription? =
            before.broadRevocation(id: id).map(RevocationDescription.broad)
            ?? before.descendantRevocation(id: id).map(RevocationDescription.descendants)
        _ = try await exchange.propose(WithdrawRevocation(id: id))
        let view: TokenView = exchange.member.view.tokens
        let now: Int64 = exchange.member.time.roughSeconds
        var result = Body<WithdrawalResultFields>()
        if let undone {
            result.undone = undone.body(in: view.state)
            result.undone?.canBeUndone = nil
            let warnings: [String]? = try? await exchange.offLoop { Self.warnings(after: undone, in: view, at: now) }
            result.warnings = warnings ?? ["The member was too busy to check for other revocations."]
        }
        let answer = Answer.sync(result.json)
        guard case .broad(let record)? = undone, case .certificate(let fingerprint) = record.target else {
            return answer
        }
        let current: String = view.state.certificateEntry(everNamed: fingerprint)?.fingerprint ?? fingerprint
        return answer.notingRejection(ofCertificate: current, exchange)
    }

    private static func warnings(after undone: RevocationDescription, in view: TokenView, at now: Int64) -> [String] {
        switch undone {
        case .broad(let record): UndoRemainder(after: record, in: view, at: now).warnings
        case .descendants(let record): UndoRemainder(after: record, in: view, at: now).warnings
        case .token: []
        }
    }
}
