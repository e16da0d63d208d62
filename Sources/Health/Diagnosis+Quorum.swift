package import JOSE

/// Checks how many voters may fail.
extension Diagnosis {
    package static let quorumCheck: String = "quorum"
    private static let linkAdvice: String =
        "before you stop a voter, check the addresses in `credence cluster list`, and open the port between these machines"

    /// Whether a voter may have just started or stopped, because a link between running voters is broken or not
    /// reported, or because such a voter was not found at its address. The members' reports lag by a few seconds.
    package static func mayBeOutdated(_ status: JSON, queries: [DirectQuery]) -> Bool {
        let links = VoterLinks(ListedMember.all(in: status))
        let missed: [String] = queries.filter { $0.problem != nil }.map(\.name)
        let hasMissedVoter: Bool = links.running.contains { missed.contains($0.label) }
        return hasMissedVoter || !links.pairs(.broken).isEmpty || !links.pairs(.unknown).isEmpty
    }

    package static func hasSameLinks(_ first: JSON, _ second: JSON) -> Bool {
        ListedMember.all(in: first).elementsEqual(ListedMember.all(in: second)) {
            $0.name == $1.name && $0.isOnline == $1.isOnline && $0.hears == $1.hears
        }
    }

    func quorum(_ members: [ListedMember]) -> Finding {
        let links = VoterLinks(members)
        let impairedNames: [String] = links.running.filter(\.cannotCommit).map(\.label)
        // The number of voters that can still fail if all links work. It is negative if the quorum is already lost.
        let spare: Int = links.able.count - links.needed

        let exception = impairedNames.isEmpty ? "" : " (\(impairedNames.joined(separator: ", ")) cannot commit)"
        let counts = "\(links.running.count) of \(links.voterCount) voters online\(exception), \(links.needed) needed"
        if spare > 0, let finding = weakLinks(links, spare: spare, counts: counts) { return finding }
        let slowNames: [String] = links.able.filter(\.hasSlowDisk).map(\.label)
        if spare >= 0, slowNames.count > spare {
            return quorum(
                .warning, "\(counts): changes wait for the disks of \(slowNames.joined(separator: ", "))",
                advice: "see the checks of these members", alarm: "a-disk-is-slow")
        }
        if spare > 0 { return Finding(check: Self.quorumCheck, outcome: .good, detail: "\(counts): \(spare) may fail") }

        let advice =
            if links.running.count < links.needed {
                "start the offline voters; if they are permanently lost, run `credence member recover`"
            } else if !impairedNames.isEmpty {
                "repair the voters that cannot commit; see their own checks"
            } else if links.running.count < links.voterCount {
                "restart the offline voters, or replace them with `credence cluster remove` and `credence cluster add`"
            } else {
                "add members with `credence cluster add NAME`"
            }
        if spare < 0 { return quorum(.failure, counts, advice: advice, alarm: "few-voters") }
        return quorum(.warning, "\(counts): none may fail", advice: advice, alarm: "few-voters")
    }

    /// Returns nil if the links are known to allow as many failures as the number of voters does.
    private func weakLinks(_ links: VoterLinks, spare: Int, counts: String) -> Finding? {
        let atLeast: Int = links.failuresTolerated(using: [.working])
        guard atLeast < spare else { return nil }
        let atMost: Int = links.failuresTolerated(using: [.working, .unknown])
        let cause = "there is no connection between \(links.pairs(.broken).joined(separator: ", or between "))"
        if atMost <= 0 {
            return quorum(
                .failure, "\(counts): none may fail, because \(cause)", advice: Self.linkAdvice, alarm: Self.linkAlarm)
        }
        if atLeast < atMost {
            let pairs: String = links.pairs(.unknown).joined(separator: ", or between ")
            return quorum(
                .skipped, "\(counts): no member has reported whether there is a connection between \(pairs)",
                advice: "run the doctor again in a few seconds", alarm: "the-doctor-could-not-look")
        }
        return quorum(
            .warning, "\(counts): only \(atLeast) may fail, because \(cause)", advice: Self.linkAdvice,
            alarm: Self.linkAlarm)
    }

    private func quorum(_ outcome: Finding.Outcome, _ detail: String, advice: String, alarm: String) -> Finding {
        Finding(check: Self.quorumCheck, outcome: outcome, detail: detail, advice: advice, alarm: alarm)
    }
}
