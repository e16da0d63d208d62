import Raft

/// Seeds that catch the deliberate bugs that a search is slow to find. They are tried first. Each is within the seed
/// limit of the bug's class, so a search would also reach it. A change to the core changes the run that a seed
/// produces. The search then takes over and prints the seeds to list here.
enum KnownKills {
    /// A bug that the search finds in fewer seeds needs no entry.
    static let seedsWorthKeeping: Int = 50

    static let seeds: [Mutant: [UInt64]] = [
        .campaignsUnsynced: [9, 58, 143],
        .comparesLogsByIndexOnly: [64, 79, 81],
        .wantsTermAndIndex: [79, 107, 441],
        .onlyMembersVote: [25, 69, 78],
        .conflictSurvivesInstall: [155, 158, 283],
        .neverOffersAgain: [143, 220, 279],
        .installRacesApplying: [99, 333, 524],
        .ignoresOutdatedLeaders: [42, 284, 525],
        .copiesKeepIdentity: [23, 252, 271],
        .votesTwiceForTransfer: [18, 126, 136],
        .forgetsVoteInPreVote: [45, 47, 63],
    ]
}
