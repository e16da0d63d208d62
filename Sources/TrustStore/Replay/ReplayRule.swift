/// A rule of `apply` that began at a feature level up to the floor.
///
/// A serving member follows all of them. But restores and new members replay older log entries, and each entry must
/// change the same rows as it did then. These rules and their levels therefore never change, and only code that `apply`
/// reaches may ask for them. `GoldenHistoryTests` and `EarlierLimitTests` pin each use.
enum ReplayRule {
    // Level 2.

    /// A revocation lasts until the latest expiry that a caller gave or that is stored for the token.
    case correctedTokenExpiry
    /// The certificate of an enrollment records who created its token.
    case enrollmentAuthors
    /// Administrator tokens in the format of Forest and Lotus are stored.
    case nodeTokenRecords
    /// Rows record the change that wrote them.
    case rowOrigins

    // Level 3.

    /// Credentials record the principals above them, so that a revocation can cover descendants.
    case issuanceTraces
    /// Part of the revocation table is reserved for administrators, and the leader removes obsolete sign-outs.
    case signOutLimits
    /// The last use of each credential is recorded.
    case useTracking

    // Level 4.

    /// The token table has ten times the capacity, and one entry removes a limited number of expired tokens.
    case manyStoredTokens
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

    // Level 5.

    /// Part of the token table is reserved for administrators' tokens.
    case administratorTokenReserve
    /// Rotating the data key records that a new backup is needed.
    case backupReminders
    /// The deletion of an OAuth client that holds a role is recorded.
    case deletedRoleClients
    /// An import reports a stored key as revoked when a broader revocation covers it.
    case revokedImportOutcomes
    /// A member that a rebuild leaves behind counts as running until `SettlePreviousMembers` says otherwise.
    case runningPreviousMembers
    /// An API key or an OAuth client keeps several replaced secrets, each with its last use.
    case severalPreviousSecrets
    /// A permanent verifier records who added it.
    case verifierTraces

    // Level 6.

    /// The cluster's CRL is stored in parts, so it can be larger than one log entry.
    case clusterListRevisions
    /// Revoked API keys are deleted to make room, a deleted key stays revoked, and no limit prevents revoking a key.
    case keyReclamation
    /// The table of subject and certificate revocations has ten times the capacity.
    case manyBroadRevocations
    /// A verifier that a rebuild left behind keeps its trace, and can be removed before it follows.
    case previousVerifiers
    /// Revocations of descendants and of all tokens can be undone, and no revocation is lost as redundant.
    case reversibleRevocations

    // Level 7.

    /// Ending the overlap of an imported API key revokes its replaced secrets.
    case importedRotations
    /// A CRL records when its scope became narrower.
    case partialRevocationLists
    /// A CA whose CRL URL is set from now on needs a CRL.
    case requiredRevocationLists
    /// A rebuilt cluster knows the addresses of its previous members.
    case secondClusters
    /// A CRL URL may use HTTPS or contain spaces.
    case secureRevocationListURLs
    /// The record of a removed member says whether it may still use the staleness policy `serve`.
    case servingRemovedMembers

    // Level 8.

    /// The state remembers that a revoked credential had the name of a trusted CA, or of an owner at an issuer.
    case revokedNames

    var level: Int64 {
        switch self {
        case .correctedTokenExpiry, .enrollmentAuthors, .nodeTokenRecords, .rowOrigins: 2
        case .issuanceTraces, .signOutLimits, .useTracking: 3
        case .manyStoredTokens, .fingerprintPrefixes, .removedSecrets, .renewalTerms, .roleShares, .stackedRevocations,
            .trustChangeRecords:
            4
        case .administratorTokenReserve, .backupReminders, .deletedRoleClients, .revokedImportOutcomes,
            .runningPreviousMembers, .severalPreviousSecrets, .verifierTraces:
            5
        case .clusterListRevisions, .keyReclamation, .manyBroadRevocations, .previousVerifiers, .reversibleRevocations:
            6
        case .importedRotations, .partialRevocationLists, .requiredRevocationLists, .secondClusters,
            .secureRevocationListURLs, .servingRemovedMembers:
            7
        case .revokedNames: 8
        }
    }
}

extension TrustState {
    /// Whether the entry that is applied to this state follows `rule`.
    func follows(_ rule: ReplayRule) -> Bool { featureLevel >= rule.level }
}
