/// A behavior that older members do not support. It starts when the cluster reaches the feature's level.
///
/// Check a feature with `TrustState.supports`. A new field or kind of change declares its level with `since:`.
/// Members replay old log entries under these levels, so the level of a released feature never changes.
package enum Feature: Sendable {
    // Level 2, version 0.2.0.

    /// A client can authenticate with a certificate from a trusted CA, without an entry in the trust store.
    case authorityClients
    /// A change of settings can name the values that it expects to replace.
    case expectedSettings
    /// The certificate of an enrollment records who created its token.
    case enrollmentAuthors
    /// Administrator tokens in the format of Forest and Lotus are stored.
    case nodeTokenRecords
    /// A revocation lasts until the latest expiry that a caller gave or that is stored for the token.
    case correctedTokenExpiry
    /// Removed certificates and CAs leave restrictions behind, such as a revoked CA name.
    case removalRestrictions
    /// Rows record the change that wrote them. Older members expect each row to be stored under its key.
    case rowOrigins

    // Level 3, version 0.3.0.

    /// Certificates can be marked as renewable.
    case certificateRenewal
    /// Credentials record the principals above them, so that a revocation can cover descendants.
    case issuanceTraces
    /// External issuers accept more tokens than in version 0.2.0, for example through substitute claims for `aud` and
    /// `sub`.
    case issuerExtensions
    case roles
    /// Part of the revocation table is reserved for administrators, and the leader removes obsolete sign-outs.
    case signOutLimits
    /// The last use of each credential is recorded.
    case useTracking

    // Level 4, version 0.4.0.

    case apiKeys
    /// OAuth clients and issuer rules can limit the audiences of their tokens.
    case clientAudiences
    /// A renewed certificate keeps the prefixes of its oldest fingerprints.
    case fingerprintPrefixes
    /// A removed imported secret is remembered, so that importing it again revives no revoked token.
    case removedSecrets
    /// `RenewalTerms`, `RenewalSerial` and renewal through roles.
    case renewalTerms
    /// Each role has its own share of every table.
    case roleShares
    /// A subject can have several revocations, each of which can be undone.
    case stackedRevocations
    /// Changes to what the cluster trusts are recorded with their author.
    case trustChangeRecords

    // Level 5, version 0.5.0.

    /// Part of the token table is reserved for administrators' tokens.
    case administratorTokenReserve
    /// Rotating the data key records that a new backup is needed.
    case backupReminders
    /// Changes to a token name its subject, so that the audit log can be searched for it.
    case changeSubjects
    /// The deletion of an OAuth client that holds a role is recorded.
    case deletedRoleClients
    /// An import reports a stored key as revoked when a broader revocation covers it.
    case revokedImportOutcomes
    /// An API key or an OAuth client keeps several replaced secrets, each with its last use.
    case severalPreviousSecrets
    /// A permanent verifier records who added it.
    case verifierTraces

    // Level 6, version 0.6.0.

    /// The cluster's CRL is stored in parts, and changes by differences.
    case clusterListRevisions
    /// Revocations of descendants and of all tokens can be undone, and no revocation is lost as redundant.
    case reversibleRevocations
    /// A verifier that a rebuild left behind keeps its trace, and can be removed before it follows.
    case previousVerifiers
    /// The state says whether the cluster is a test copy.
    case testCopies
    /// A verifier acknowledges and applies entries before it stores them. An older binary would halt after losing them.
    case verifierBacklogs
    /// A detour carries all frames between the leader and a member, and not only Raft's messages.
    case routedFrames
    /// A leader whose disk may hang appends an entry to compare the voters' disks.
    case diskProbes
    /// Status reports distinguish a stalled disk from a slow one.
    case stalledDiskReports
    /// The table of subject and certificate revocations has ten times the capacity.
    case manyBroadRevocations
    /// Revoked API keys are deleted to make room, a deleted key stays revoked, and no limit prevents revoking a key.
    case keyReclamation
    /// The audit archive stores reports of last use in a packed form. An older binary cannot open it.
    case packedUseReports
    /// An OAuth client has fixed claims and a default `typ` header for its tokens.
    case clientTokenFormats

    // Level 7, version 0.7.0.

    /// The certificates of a CA share one CRL, which outlives the removal of any of them.
    case sharedRevocationLists
    /// A CRL is retained if its successor does not cover it, and a CRL records that its file had other partitions.
    case partialRevocationLists
    /// A CA whose CRL URL is set from now on needs a CRL.
    case requiredRevocationLists
    /// A failed CRL fetch is replicated.
    case revocationListFetchFailures
    /// If a CA has several trusted certificates, one acceptable chain is enough for a client.
    case alternativeChains
    /// Client chains are verified without OpenSSL's strict flag, and with their policy constraints.
    case standardChains
    /// A CRL URL may use HTTPS or contain spaces.
    case secureRevocationListURLs
    /// A stored CRL includes its delta CRL.
    case deltaRevocationLists
    /// A CRL keeps the stored serial numbers of its predecessor, and stores only what has changed.
    case revocationListAmendments
    /// A change names its certificate or CA for the audit log, if it otherwise has only an ID.
    case certificateLabels
    /// An import keeps the ID and the replaced secrets of a rotated API key, and applies later rotations.
    case importedRotations
    /// The log notes that a request with an idempotency key is complete, if no single change shows that.
    case requestNotes
    /// A rebuilt cluster knows the addresses of its previous members, and records the members of a second cluster.
    case secondClusters
    /// The record of a removed member says whether it may still use the staleness policy `serve`.
    case servingRemovedMembers

    // Level 8, version 0.8.0.

    /// The state remembers that a revoked credential had the name of a trusted CA, or of an owner at an issuer.
    case revokedNames
    /// Voters dial a member that has just joined, even if it has connected to them first.
    case welcomeDials
    /// A CRL can be stored before its CA is trusted, so that both take effect together.
    case stagedRevocationLists
    /// A CRL may cover only CA certificates.
    case authorityRevocationLists
    /// A CRL may list serial numbers of more than 20 octets.
    case longSerials
    /// A CRL records whether it names the serial number of its CA, and an empty CRL is retained if its CA has a new key.
    case renewalEvidence
    /// The CRL of a CA that was restored from a backup may have a lower number, and undoes no revocation.
    case restoredAuthorities
    /// A trust store entry needs the first CRL from its CA's URL, even if it names a removed certificate of that CA.
    case requiredListsForAllEntries
    /// The entries of one API request share an ID.
    case linkedEntries
    /// A repeated suspension is logged, so that it stays if a restore undoes the first one.
    case repeatedSuspensions

    package var level: Int64 {
        switch self {
        case .authorityClients, .expectedSettings, .enrollmentAuthors, .nodeTokenRecords, .correctedTokenExpiry,
            .removalRestrictions, .rowOrigins:
            2
        case .certificateRenewal, .issuanceTraces, .issuerExtensions, .roles, .signOutLimits, .useTracking:
            3
        case .apiKeys, .clientAudiences, .fingerprintPrefixes, .removedSecrets, .renewalTerms, .roleShares,
            .stackedRevocations, .trustChangeRecords:
            4
        case .administratorTokenReserve, .backupReminders, .changeSubjects, .deletedRoleClients,
            .revokedImportOutcomes, .severalPreviousSecrets, .verifierTraces:
            5
        case .clusterListRevisions, .reversibleRevocations, .previousVerifiers, .testCopies, .verifierBacklogs,
            .routedFrames, .diskProbes, .stalledDiskReports, .manyBroadRevocations, .keyReclamation, .packedUseReports,
            .clientTokenFormats:
            6
        case .sharedRevocationLists, .requiredRevocationLists, .revocationListFetchFailures, .alternativeChains,
            .standardChains, .secureRevocationListURLs, .deltaRevocationLists, .revocationListAmendments,
            .certificateLabels, .partialRevocationLists, .importedRotations, .requestNotes, .secondClusters,
            .servingRemovedMembers:
            7
        case .revokedNames, .welcomeDials, .stagedRevocationLists, .authorityRevocationLists, .longSerials,
            .renewalEvidence, .restoredAuthorities, .requiredListsForAllEntries, .linkedEntries, .repeatedSuspensions:
            8
        }
    }
}

extension TrustState {
    /// Whether the cluster has reached the level of `feature`.
    package func supports(_ feature: Feature) -> Bool { featureLevel >= feature.level }
}
