import Raft

/// The seeds that catch those deliberate bugs which a search finds late. They are tried first: all lie within what the
/// bug's class allows, so a search would get there too. A change of the core makes other runs of the same seeds; the
/// search then takes over, and prints the seeds that belong here.
enum KnownKills {
    /// A search that ends sooner is not worth an entry.
    static let seedsWorthKeeping: Int = 50

    static let seeds: [Mutant: [UInt64]] = [
        .forgetsVoteInPreVote: [6, 21, 63],
        .votesTwiceForTransfer: [48, 251, 252],
        .campaignsUnsynced: [9, 25, 181],
        .comparesLogsByIndexOnly: [64, 79, 121],
        .wantsTermAndIndex: [79, 216, 380],
        .countsLateVotes: [256, 1649, 3616],
        .snapshotTakesNewestConfiguration: [10, 31, 67],
        .onlyMembersVote: [343, 440, 752],
        .conflictSurvivesInstall: [86, 180, 407],
        .neverOffersAgain: [10, 21, 97],
        .installRacesApplying: [77, 189, 333],
        .ignoresOutdatedLeaders: [131, 186, 187],
        .marksBeforeLog: [24, 28, 60],
        .copiesKeepIdentity: [33, 57, 85],
    ]
}
