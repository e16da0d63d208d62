/// The deliberate bugs that the member simulation must catch. The raw values are their IDs in Tests/README.md.
///
/// `plant` adds this file to a copy of `MemberCore`. No other build contains it.
package enum MemberMutant: String, CaseIterable, Sendable {
    case omitsClockMargin = "N01"
    case ignoresRemovedMembers = "N02"
    case refusesChangeOfferedTwice = "N03"
    case keepsFreshnessInQuarantine = "N04"
    case acceptsTermOfVerifier = "N05"
    case showsQuarantineFirst = "N06"
    case answersBeforePublishing = "N07"
    case answersTwice = "N08"
    case ignoresAdvertisedAddresses = "N09"
    case forgetsRemovalsAtRestart = "N10"
    case acceptsWhileStale = "N11"
    case dropsReportedUses = "N12"
    case validityIgnoresAge = "N13"
    case validWhileStale = "N14"
    case ignoresEarlierLeaders = "N15"
    case ignoresDetouredRequests = "N16"
    case storesStateBeforeLog = "N17"
    case voterAppliesEarly = "N18"
    case servesBeforeConfirmation = "N19"
    case forwardsAgain = "M55"
    case measuresFreshnessFromResponse = "M60"
    /// This bug is in the simulated clock.
    case clockStopsDuringPause = "M60b"

    /// The bug that is switched on. It changes only while no simulation is running.
    nonisolated(unsafe) package static var active: MemberMutant?
}
