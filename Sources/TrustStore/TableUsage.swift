import HashTreeCollections

/// How full one bounded part of the replicated state is. Every limit at which the log rejects a new entry has a line in `all`.
package struct TableUsage: Sendable, Equatable {
    package let name: String
    package let count: Int
    package let limit: Int
    /// How an operator makes room.
    package let remedy: String

    package init(_ name: String, _ count: Int, of limit: Int, remedy: String) {
        self.name = name
        self.count = count
        self.limit = limit
        self.remedy = remedy
    }

    package static func all(in state: TrustState) -> [TableUsage] {
        revocations(in: state) + credentials(in: state) + trust(in: state) + cluster(in: state)
            + RoleQuota.usage(in: state)
    }

    private static func revocations(in state: TrustState) -> [TableUsage] {
        let serialCount: Int = state.revocationLists.values.reduce(0) { $0 + Int($1.contents.count) }
        return [
            TableUsage(
                "revoked tokens", state.revokedTokens.count, of: StateLimits.revocationsMax,
                remedy:
                    "Pass the expiry time when you revoke by ID, so that the entries are removed when the tokens expire."
            ),
            TableUsage(
                "subject, session, key and certificate revocations", state.broadRevocations.count,
                of: state.broadRevocationsMax,
                remedy:
                    RoleQuota.Table.broadRevocations.remedy
                    + " Back-channel logouts are rejected while the table is full."
            ),
            TableUsage(
                "suspended subjects", state.suspensions.count, of: SuspensionRecord.countMax,
                remedy: RoleQuota.Table.suspensions.remedy),
            TableUsage(
                "revocations with descendants", state.descendantRevocations.count,
                of: DescendantRevocationRecord.countMax,
                remedy: "Use --with-descendants only for credentials that may be compromised."),
            TableUsage(
                "serial numbers in imported CRLs", serialCount, of: StateLimits.revokedSerialsTotalMax,
                remedy: "Remove CAs that you no longer use."),
            TableUsage(
                "bytes in the cluster's CRL", state.clusterList?.usedBytes ?? 0, of: state.clusterListBytesMax,
                remedy:
                    "Issue certificates with shorter lifetimes. Revoked certificates leave the CRL when they expire."),
        ]
    }

    private static func credentials(in state: TrustState) -> [TableUsage] {
        [
            TableUsage(
                "named tokens", state.unexpiredTokenCount, of: state.namedTokensMax,
                remedy: RoleQuota.Table.storedTokens.remedy),
            TableUsage(
                "trusted certificates", state.certificates.count, of: StateLimits.certificatesMax,
                remedy: "Remove certificates that you no longer use."),
            TableUsage(
                "issued certificates", state.issuedCertificates.count, of: StateLimits.issuedCertificatesMax,
                remedy: "Issue certificates with shorter lifetimes. Entries are removed when the certificates expire."),
            TableUsage(
                "certificate add tokens", state.addTokens.count, of: StateLimits.addTokensMax,
                remedy: "Revoke unused add tokens."),
            TableUsage(
                "OAuth clients", state.oauthClients.count, of: StateLimits.oauthClientsMax,
                remedy: "Delete clients that you no longer use."),
            TableUsage(
                "roles", state.roles.count, of: RoleRecord.countMax, remedy: "Remove roles that you no longer use."),
        ]
    }

    private static func trust(in state: TrustState) -> [TableUsage] {
        let rules = state.issuers.values.sorted { $0.name < $1.name }.map {
            TableUsage(
                "rules of issuer \($0.name)", $0.rules.count, of: StateLimits.issuerRulesMax,
                remedy: "Remove or combine rules.")
        }
        return [
            TableUsage(
                "signing keys", state.signingKeys.count, of: StateLimits.signingKeysMax, remedy: "Delete retired keys."),
            TableUsage(
                "imported keys", state.importedKeys.count, of: StateLimits.importedKeysMax,
                remedy: "Remove imported keys that you no longer use."),
            TableUsage(
                "trusted CAs", state.authorities.count, of: StateLimits.authoritiesMax,
                remedy: "Remove CAs that you no longer use."),
            TableUsage(
                "issuers", state.issuers.count, of: StateLimits.issuersMax,
                remedy: "Remove issuers that you no longer use."),
        ] + rules
    }

    private static func cluster(in state: TrustState) -> [TableUsage] {
        [
            TableUsage(
                "members", state.members.count, of: StateLimits.membersMax,
                remedy: "Remove members that no longer exist."),
            TableUsage(
                "join tokens", state.joinTokens.count, of: StateLimits.joinTokensMax,
                remedy: "Revoke unused join tokens."),
            TableUsage(
                "previous issuer URLs", state.cluster?.formerIssuers.count ?? 0, of: StateLimits.formerIssuersMax,
                remedy:
                    "Do not change the cluster's issuer URL again until the tokens with a previous URL have expired."),
        ]
    }
}
