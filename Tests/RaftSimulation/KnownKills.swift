import Raft

/// The seeds that catch those deliberate bugs which a search finds late. They are tried first: all lie within what the
/// bug's class allows, so a search would get there too. A change of the core makes other runs of the same seeds; the
/// search then takes over, and prints the seeds that belong here.
enum KnownKills {
    /// A search that ends sooner is not worth an entry.
    static let seedsWorthKeeping: Int = 50

    static let seeds: [Mutant: [UInt64]] = [
        .forgetsVoteInPreVote: [17, 45, 54],
        .campaignsUnsynced: [9, 14, 94],
        .comparesLogsByIndexOnly: [4, 43, 64],
        .wantsTermAndIndex: [64, 107, 415],
        .countsLateVotes: [1466, 1782, 3028],
        .onlyMembersVote: [69, 78, 162],
        .conflictSurvivesInstall: [35, 141, 322],
        .neverOffersAgain: [185, 220, 239],
        .installRacesApplying: [99, 333, 524],
        .ignoresOutdatedLeaders: [87, 201, 274],
        .copiesKeepIdentity: [23, 57, 252],
    ]
}
