import Testing

extension ClusterTests {
    @Suite("The rules for forming a cluster")
    struct FormationRulesTests {
        private static let claim = DoctorReport.Row(check: "quorum", outcome: "ok", detail: "2 needed: 1 may fail")
        private static let denial = DoctorReport.Row(check: "quorum", outcome: "failure", detail: "none may fail")
        private static let addressWarning = "12:00 warning  no member can reach the advertised address"

        private var plan = FormationPlan(methods: [.initialize, .initialize, .initialize], mistakes: [])
        private var snapshot: FormationSnapshot

        /// Begins with three healthy voters.
        init() {
            let identities = (0..<3).map { FormationSnapshot.Identity(id: "\($0)", name: FormationPlan.name($0)) }
            snapshot = FormationSnapshot(
                hosts: identities.map { .init(identity: $0, process: .inContact, outputs: []) },
                members: (0..<3).map {
                    .init(identity: identities[$0], isVoter: true, address: FormationPlan.address($0))
                })
        }

        private var violated: [FormationRules.Rule] {
            FormationRules(plan: plan, snapshot: snapshot).violations.map(\.rule)
        }

        private func report(on host: Int, by caller: DoctorReport.Caller, _ rows: DoctorReport.Row...) -> DoctorReport {
            DoctorReport(host: host, caller: caller, succeeded: true, rows: rows)
        }

        @Test("a cluster without mistakes must be healthy, and must not warn about addresses")
        mutating func compatibility() {
            snapshot.reports = [report(on: 0, by: .root, Self.claim)]
            #expect(violated == [])
            snapshot.reports = [report(on: 0, by: .root, Self.denial)]
            #expect(violated == [.compatibility])
            snapshot.reports = []
            snapshot.hosts[1].outputs = [Self.addressWarning]
            #expect(violated == [.compatibility])
        }

        @Test("members in contact must agree, and a partitioned member must not claim that a voter may fail")
        mutating func verdicts() {
            plan.mistakes = [FormationMistake(kind: .lostData, host: 2)]
            snapshot.reports = [report(on: 0, by: .root, Self.claim), report(on: 1, by: .reader, Self.denial)]
            #expect(violated == [.sameVerdict])
            snapshot.hosts[1].process = .outOfContact
            #expect(violated == [])
            snapshot.hosts[0].process = .outOfContact
            #expect(violated == [.sameVerdict])
        }

        @Test("a link is broken only if neither member can dial the other")
        mutating func links() {
            let row = DoctorReport.Row(check: "seen from m2", outcome: "ok", detail: "")
            snapshot.reports = [report(on: 0, by: .api, Self.claim, row)]
            plan.mistakes = [FormationMistake(kind: .connectionsBlocked, host: 1, other: 2)]
            #expect(violated == [])
            plan.mistakes.append(FormationMistake(kind: .connectionsBlocked, host: 2, other: 1))
            #expect(violated == [.brokenLink])
        }

        @Test("the joiner and the CLI must report an address that leads nowhere")
        mutating func addresses() {
            plan.mistakes = [FormationMistake(kind: .portRejected, host: 1)]
            snapshot.reports = [report(on: 0, by: .root, Self.claim)]
            #expect(violated == [.wrongAddress, .addressWarning])
            let row = DoctorReport.Row(check: "seen from m2", outcome: "warning", detail: "")
            snapshot.reports = [report(on: 0, by: .root, Self.claim, row)]
            snapshot.hosts[1].outputs = [Self.addressWarning]
            #expect(violated == [])
        }

        @Test("a clone must warn or exit with an error that names the cause")
        mutating func joining() {
            plan.mistakes = [FormationMistake(kind: .cloneOfImage, host: 2, other: 0)]
            snapshot.members.removeLast()
            snapshot.hosts[2].identity = snapshot.hosts[0].identity
            snapshot.hosts[2].outputs = ["12:00 notice   the join token is ignored"]
            #expect(violated == [.joinedOrSaidSo])
            snapshot.hosts[2].outputs = ["12:00 warning  the join token is ignored"]
            #expect(violated == [])
            snapshot.hosts[2].outputs = ["this directory already belongs to m1"]
            snapshot.hosts[2].process = .stopped(exitCode: 0)
            #expect(violated == [.joinedOrSaidSo])
            snapshot.hosts[2].process = .stopped(exitCode: 1)
            #expect(violated == [])
        }
    }
}
