import Raft

/// Seeds that catch the deliberate bugs that a search is slow to find. They are tried first. Each is within the seed
/// limit of the bug's class, so a search would also reach it. A change to the core changes the run that a seed
/// produces. The search then takes over and prints the seeds to list here.
enum KnownKills {
    /// A bug that the search finds in fewer seeds needs no entry.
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
