import Crypto
import Logging
import TrustStore

/// Removes the previous CA when its overlap period ends.
struct EndOverlap: Duty {
    mutating func perform(_ round: inout Round) {
        guard let former = round.state.cluster?.formerAuthority, former.overlapEndsAt <= round.logTime else { return }
        guard round.proposals.begin("end of the CA's overlap", now: round.now) else { return }
        let rotation = AuthorityRotation(state: round.state, custody: round.identity.custody, time: round.logTime)
        do throws(CryptoError) {
            guard let end = try rotation.end() else { return }
            let replacesServerCertificate = !end.chain.isEmpty
            if replacesServerCertificate {
                round.logger.warning(
                    "now serving a certificate from the new cluster CA; clients that pinned the previous one must trust the new one"
                )
            }
            round.propose(end)
        } catch {
            round.logger.error("failed to renew certificates", metadata: ["reason": "\(error)"])
        }
    }
}
