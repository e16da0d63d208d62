import Bodies
import Cluster
import HashTreeCollections
import Intake
import Tokens
import TrustStore

/// Tells an authenticated caller which cluster it has reached.
enum ClusterSummary {
    /// Nil until the member has the cluster's state.
    static func describe(to exchange: Exchange) -> Body<ClusterSummaryFields>? {
        guard let cluster: ClusterRecord = exchange.state.cluster else { return nil }
        let caller: Caller = exchange.caller
        // A token that was issued for a service is valid here too, and must not reveal the internal addresses.
        let usesAPI: Bool =
            caller.holds(.read) || caller.isRestricted || !caller.roles(in: exchange.view.tokens).isEmpty
        return Body {
            $0.id = exchange.member.clusterIdentity
            $0.name = cluster.name
            $0.issuer = cluster.issuer
            $0.testCopy = exchange.member.isTestCopy
            $0.featureLevel = exchange.state.featureLevel
            $0.addresses = usesAPI ? JoinToken.fitting(exchange.state.joinAddresses) : nil
        }
    }
}

extension Caller {
    /// The name of the caller's entry in the trust store, or of its stored token.
    func entryName(in state: TrustState) -> String? {
        switch self {
        case .certificate(let record, _), .metrics(let record): record.name
        case .token(let token): token.method == .cluster ? state.namedTokens[token.tokenID]?.name : nil
        case .roleHolder(let holder, _): holder.entryName(in: state)
        case .untrusted, .operatingSystemUser, .client: nil
        }
    }
}
