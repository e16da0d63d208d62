#if CREDENCE_MUTANTS
    import Glibc
    import MemberCore
    import TrustStore

    /// Checks that the simulation catches each deliberate bug of `Tests/MemberMutants`.
    enum MutantCheck {
        private static let runsMax = 300
        private static let catchesRequired = 3

        /// Switches on the bug with this ID, if one is given. Returns false for an unknown ID.
        static func activate(_ id: String?) -> Bool {
            MemberMutant.active = id.flatMap(MemberMutant.init)
            guard let id, MemberMutant.active == nil else { return true }
            print("there is no deliberate bug with the ID \(id)")
            return false
        }

        static func run(_ options: Options) -> Bool {
            guard activate(options.mutant) else { return false }
            let mutants = MemberMutant.active.map { [$0] } ?? MemberMutant.allCases
            let survivors = mutants.filter { !isCaught($0) }
            print(
                survivors.isEmpty ? "all \(mutants.count) bugs were caught" : "not caught: \(survivors.map(\.rawValue))"
            )
            return survivors.isEmpty
        }

        private static func isCaught(_ mutant: MemberMutant) -> Bool {
            MemberMutant.active = mutant
            let (invariant, canExpose) = expectation(for: mutant)
            var catches = [UInt64]()
            var runs = 0
            for seed in UInt64(1)... where canExpose(RunPlan(seed: seed)) {
                guard catches.count < catchesRequired, runs < runsMax else { break }
                runs += 1
                if RandomRun.outcome(ofSeed: seed).violation?.invariant == invariant { catches.append(seed) }
            }
            print(
                "\(mutant.rawValue) \(mutant): violates \(invariant.rawValue) with the seeds \(catches) (\(runs) runs)")
            fflush(nil)
            return catches.count == catchesRequired
        }

        /// Returns the invariant that the bug must violate, and a filter that skips the seeds that are unlikely to expose it.
        private static func expectation(for mutant: MemberMutant) -> (Invariant, (RunPlan) -> Bool) {
            switch mutant {
            case .omitsClockMargin:
                (
                    .effectiveEverywhere,
                    { $0.faults.contains(.isolateFreshMember) && $0.profile.clockErrorPerMillion > 0 && $0.isFast }
                )
            case .ignoresEarlierLeaders:
                (.effectiveEverywhere, { $0.profile.voters > 1 && $0.faults.contains(.isolate) })
            case .ignoresDetouredRequests:
                (
                    .effectiveEverywhere,
                    { $0.faults.contains(.blockOneDirection) && $0.profile.settings.maxStalenessMilliseconds <= 2_000 }
                )
            case .ignoresRemovedMembers: (.effectiveEverywhere, { $0.faults.contains(.removeIsolatedMember) })
            case .refusesChangeOfferedTwice:
                (.honestFailure, { $0.faults.contains(.crashLeaderDuringBurst) && $0.limitsUncommittedEntries })
            case .keepsFreshnessInQuarantine, .showsQuarantineFirst: (.outOfService, { $0.faults.contains(.diverge) })
            case .acceptsTermOfVerifier:
                (.verifierHasNoSay, { $0.faults.contains(.verifierSendsHigherTerm) && $0.profile.verifiers > 0 })
            case .answersBeforePublishing: (.visibleBeforeAnswer, { _ in true })
            case .answersTwice: (.answeredOnce, { _ in true })
            case .ignoresAdvertisedAddresses: (.recovers, { $0.movesAllButOne && $0.profile.replicas > 0 })
            case .forgetsRemovalsAtRestart: (.justifiedUnknown, { $0.faults.contains(.remove) && $0.faults.count <= 3 })
            case .acceptsWhileStale: (.boundedStaleness, { $0.faults.contains(.isolateFreshMember) })
            case .dropsReportedUses: (.recovers, { $0.profile.reportsUses })
            case .validityIgnoresAge: (.boundedValidity, { $0.faults.contains(.isolateFreshMember) })
            case .validWhileStale:
                (
                    .boundedValidity,
                    { $0.faults.contains(.isolateFreshMember) && $0.profile.settings.stalenessPolicy == .serve }
                )
            case .storesStateBeforeLog:
                (.healthy, { $0.faults.contains(.cutPowerOfStalledVerifier) && $0.profile.verifiers > 0 })
            case .voterAppliesEarly: (.healthy, { $0.faults.contains(.fillDisks) && $0.faults.contains(.powerLoss) })
            case .servesBeforeConfirmation:
                (
                    .effectiveEverywhere,
                    {
                        $0.faults.contains(.cutPowerOfStalledVerifier) && $0.profile.verifiers > 0
                            && $0.profile.settings.stalenessPolicy == .serve
                    }
                )
            case .forwardsAgain:
                (.forwardedOnce, { $0.profile.voters > 1 && $0.profile.networkLatency.upperBound > 30_000 })
            case .measuresFreshnessFromResponse: (.boundedStaleness, { $0.profile.networkLatency.upperBound > 10_000 })
            case .clockStopsDuringPause:
                (
                    .boundedStaleness,
                    { $0.faults.contains(.pause) && $0.profile.settings.maxStalenessMilliseconds <= 2_000 }
                )
            }
        }
    }
#endif
