import Testing

extension ClusterTests {
    @Suite("The plans for forming a cluster")
    struct FormationPlanTests {
        private let plans = (1...100).map { FormationPlan(seed: $0) }

        @Test("the first 100 seeds cover every kind of mistake, every method and every size")
        func coverage() {
            #expect(Set(plans.flatMap(\.mistakes).map(\.kind)) == Set(FormationMistake.Kind.allCases))
            #expect(Set(plans.flatMap(\.methods)) == Set(FormationPlan.Method.allCases))
            #expect(Set(plans.map(\.hosts.count)) == [3, 4, 5])
            #expect(Set(plans.map(\.mistakes.count)) == [0, 1, 2])
            let clones = plans.flatMap(\.mistakes).filter { $0.kind.category == .clone }
            #expect(clones.contains { $0.other == 0 } && clones.contains { $0.other > 0 })
            #expect(plans.contains { $0.isHarmless && !$0.mistakes.isEmpty })
        }

        @Test("many seeds break the link between two members that have both joined")
        func brokenLinks() {
            let broken = plans.filter { plan in
                let haveJoined = plan.canSendJoin(1) && plan.canSendJoin(2)
                return haveJoined && !plan.canDial(from: 1, to: 2) && !plan.canDial(from: 2, to: 1)
            }
            #expect(broken.count >= 15)
        }
    }
}
