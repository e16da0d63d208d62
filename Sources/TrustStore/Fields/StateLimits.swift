/// The bound of everything the replicated state can be made to hold. Every member must use the
/// same numbers: they decide what is refused, so changing one is a change of command version.
package enum StateLimits {
    /// As many as a member could record in a lifetime of clusters.
    package static let statusIndexesMax: Int64 = 1 << 48
    package static let featureLevelMax: Int64 = 1_000_000
    /// For how many entries a request is remembered, and how old a proposal may be when it is applied.
    package static let requestWindowEntries: UInt64 = 65_536

    package static let membersMax = 1_024
    /// Those remembered as removed; beyond it the oldest are forgotten.
    package static let removedMembersMax = 1_024
    /// Of one member, renewed and not expired: one, unless the CA changes again and again.
    package static let formerCertificatesMax = 8
    package static let joinTokensMax = 1_024
    package static let signingKeysMax = 256
    /// A token that names no key is tried with each of them.
    package static let importedKeysMax = 16
    package static let namedTokensMax = 1_000_000
    /// Tokens with the admin scope can exceed `namedTokensMax` by this many.
    package static let adminTokensReserved: Int = 10_000
    /// The replaced secrets of one API key or OAuth client that can be valid at the same time.
    package static let previousSecretsMax: Int = 16
    /// The limit below feature level 4.
    package static let earlierNamedTokensMax: Int = 100_000
    package static let certificatesMax = 100_000
    package static let addTokensMax = 1_024
    package static let oauthClientsMax = 10_000
    /// Others whose tokens are good here.
    package static let issuersMax = 64
    /// Public keys of one of them.
    package static let issuerKeysMax = 64
    /// Keys that are tried for one token whose header does not identify a single key.
    package static let issuerKeyCandidatesMax = 8
    /// Skipped keys that are listed for one issuer.
    package static let issuerSkippedKeysMax = 16
    /// CA certificates for an issuer's server.
    package static let issuerAuthoritiesMax = 8
    package static let issuerRulesMax = 64
    package static let issuerBytesMax = 512
    package static let audiencesMax = 16
    /// Claims that one rule looks at, and what each may be.
    package static let claimMatchesMax = 8
    package static let claimPatternsMax = 16
    /// Names that the cluster's tokens carried before, and some may carry yet.
    package static let formerIssuersMax = 8
    /// Projects that one certificate is restricted to.
    package static let projectsMax = 256
    package static let projectBytesMax = 128
    package static let revocationsMax = 10_000_000
    /// Of subjects, keys and certificates.
    package static let broadRevocationsMax = 1_000_000
    /// The limit below feature level 6.
    package static let earlierBroadRevocationsMax: Int = 100_000

    /// Certificates that the cluster's CA issued and that have not expired.
    package static let issuedCertificatesMax = 100_000
    /// The cluster's own CRL, which is one entry of the log: some 5,200 revoked certificates, and in base64 as much as
    /// an entry holds.
    package static let clusterListBytesMax = 192_512
    /// Every certificate that the cluster CA can have issued to clients, members and removed members.
    package static let clusterListEntriesMax: Int =
        issuedCertificatesMax + membersMax + removedMembersMax * (1 + formerCertificatesMax)
    /// More than twice the size of a CRL with that many entries, so that the quota of roles never applies to it.
    package static let assembledClusterListBytesMax: Int = 16 << 20
    package static let authoritiesMax = 64
    /// The CRLs that are retained after the removal of their CAs.
    package static let retainedRevocationListsMax: Int = 1_024
    /// The limit before `Feature.lastingRevocations`.
    static let earlierRetainedRevocationListsMax: Int = 64
    /// Serial numbers in one revocation list, and in all of them together, those on their way included.
    package static let revokedSerialsMax = 2_000_000
    package static let revokedSerialsTotalMax = 6_000_000
    /// Packed serial numbers in one entry of the log, which in base64 stay well below its bound.
    package static let revokedSerialsBytesMax = 98_304
    /// Entries that one list comes in.
    package static let revokedSerialsChunksMax = 1_024

    /// A certificate, a public key or a sealed key.
    package static let blobBytesMax = 8_192
    /// Certificates in the chain shown to clients.
    package static let chainCountMax = 4
    package static let addressesMax = 16
    package static let scopesMax = 64
    package static let foundingKeysMax = 4

    /// A `jti` or a `kid`.
    package static let tokenIDBytesMax = 256
    package static let scopeBytesMax = 128
    /// Names, subjects, issuers, reasons, callers: text that people read.
    package static let textBytesMax = 1_024
    /// Ten years; longer is a mistake in the unit.
    package static let secondsMax: Int64 = 315_360_000
    /// The last millisecond of the year 9999.
    package static let timeMillisecondsMax: Int64 = 253_402_300_799_999
}
