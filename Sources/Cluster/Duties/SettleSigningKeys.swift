import HashTreeCollections
import TrustStore

/// Marks keys as retired when their retirement time has passed. This affects only listings, because their tokens are
/// already rejected. Deletes a retired key once no token that it signed can be valid.
struct SettleSigningKeys: Duty {
    mutating func perform(_ round: inout Round) {
        for key in round.state.signingKeys.values where key.state == .retiring {
            guard let retireAfter = key.retireAfter, retireAfter <= round.logTime else { continue }
            round.propose(RetireSigningKey(kid: key.kid, retiringSeconds: 0), once: "retire \(key.kid)")
        }
        guard round.mayForget else { return }
        for kid in SigningKeySchedule.forgettable(Array(round.state.signingKeys.values), at: round.logTime) {
            round.propose(RemoveSigningKey(kid: kid), once: "remove \(kid)")
        }
    }
}
