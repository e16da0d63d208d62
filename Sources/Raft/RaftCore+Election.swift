/// Elections: Raft §5.2 and §5.4.1, PreVote (thesis §9.6), CheckQuorum and stickiness (thesis §4.2.3, §6.2).
/// All three of the latter are needed; any two leave a known livelock (docs/consensus.md §3).
extension RaftCore {
    mutating func advanceClock() {
        clock.tick()
        // A vote is sent only when it is durable, so the time for a response starts then.
        let isWritingVote: Bool = !isLeader && configurations.mayStillVote(id) && !disk.isComplete(disk.hardStateOperation)
        if isWritingVote { clock.pause() }
    }

    mutating func tickAsFollower() {
        output.failedReads += forwardedReads.expire(at: clock.now)
        guard configurations.mayStillVote(id) else { return forgetSilentLeader() }
        if clock.isElectionDue { letGoOfUnwritten() }
        guard canCampaign else { return }
        // Nobody to ask, so nobody to wait for.
        if configuration.voters == [id] {
            if role == .follower { campaign() }
        } else if clock.isElectionDue {
            startPreVote()
        }
    }

    /// A candidate names its last entry, and names only what is durable (docs/consensus.md §2). A member whose
    /// log is being replaced has no end to name; one that lost entries must not lead without them (§10); one whose disk
    /// hangs could not even vote for itself.
    var canCampaign: Bool {
        let isWhole = disk.durable == lastIndex
        let isStill = incoming?.holdsLog != true
        return isWhole && isStill && lost == nil && !isDiskStuck && term < .max
    }

    /// Asks whether an election could be won. Changes no term, no vote and no timer but our own; the leader we
    /// knew is forgotten, the vote is not (docs/consensus.md §3).
    private mutating func startPreVote() {
        forgetLeader()
        clock.restart()
        lastPoll += 1
        var poll = Poll(round: lastPoll)
        poll.grant(from: id)
        clock.preVoteStarted(round: poll.round)
        if case .candidate(let election) = standing { overdueElection = election }
        standing = .preCandidate(poll)
        let request = VoteRequest(round: poll.round, last: log.last)
        for voter in configuration.voters where voter != id {
            sendNow(to: voter, term: term.next, .preVote(request))
        }
        if poll.isWon(in: configuration) { campaign() }
    }

    mutating func campaign(isTransfer: Bool = false) {
        guard canCampaign else { return }
        // A log that is put forward must not be replaced afterwards: what has arrived of a snapshot waits on the
        // disk for the next leader to offer it again.
        if incoming?.holdsLog != true { incoming = nil }
        enterTerm(term.next, vote: id)
        clock.restart()
        lastPoll += 1
        let poll = Poll(round: lastPoll, voteOperation: disk.hardStateOperation)
        standing = .candidate(poll)
        let request = VoteRequest(round: poll.round, last: log.last, isTransfer: isTransfer)
        for voter in configuration.voters where voter != id { send(to: voter, .vote(request)) }
    }

    /// Our own vote counts once it is durable, like anybody's (docs/consensus.md §2).
    mutating func countOwnVote() {
        guard case .candidate(let poll) = standing, let operation = poll.voteOperation,
            disk.isComplete(operation) else { return }
        tally(grantFrom: id)
    }

    // MARK: Answering

    /// A member that hears its leader, or leads and hears its majority, does not help to depose it (thesis
    /// §4.2.3): a server that was cut off or removed cannot disturb a cluster that works.
    private var isLoyal: Bool { isLeader || clock.hasRecentLeader }

    mutating func receivePreVote(_ request: VoteRequest, term requested: Term, from member: MemberID) {
        guard !isLoyal, lost == nil else { return }
        let durable = LogPosition(term: log.term(at: disk.durable) ?? .zero, index: disk.durable)
        // The vote that is to follow could not leave: whoever counted on it would ask in vain, and bar the others' way.
        guard requested > term, !isDiskStuck, isUpToDate(request.last, with: durable) else {
            return send(to: member, .preVoteReply(VoteReply(round: request.round, isGranted: false)))
        }
        // On a slow network, two pre-votes often cross. If both succeeded, the vote would be split.
        if settings.followersTakeTurns, role == .preCandidate, request.last > durable || member < id { standing = .follower }
        // The grant names the term that was asked for: with our own, older one the asker would drop it and a
        // member that is behind could never help to elect anybody (etcd d4471b2).
        sendNow(to: member, term: requested, .preVoteReply(VoteReply(round: request.round, isGranted: true)))
    }

    /// Whether a vote request is to be ignored altogether, term included. The leader itself asked for a
    /// campaign that says so (thesis §4.2.3); such a one passes loyalty by, and nothing else.
    func ignoresCampaign(_ body: Message.Body) -> Bool {
        guard case .vote(let request) = body, !request.isTransfer else { return false }
        return isLoyal
    }

    mutating func receiveVote(_ request: VoteRequest, from member: MemberID) {
        let isFree = hardState.vote == member || (hardState.vote == nil && leader == nil)
        // Compared with everything we hold, durable or not: an acknowledgement of the rest may leave before
        // this answer does.
        let isGranted = isFree && lost == nil && isUpToDate(request.last, with: log.last)
        if isGranted {
            if hardState.vote != member { setHardState(HardState(term: term, vote: member)) }
            clock.restart()
        }
        send(to: member, .voteReply(VoteReply(round: request.round, isGranted: isGranted)))
    }

    /// Raft §5.4.1: the later last term wins; with equal terms the longer log.
    private func isUpToDate(_ candidate: LogPosition, with own: LogPosition) -> Bool {
        candidate >= own
    }

    // MARK: Counting

    mutating func receivePreVoteReply(_ reply: VoteReply, term named: Term, from member: MemberID) {
        if role == .preCandidate { clock.preVoteGranted(round: reply.round) }
        guard reply.isGranted, case .preCandidate(var poll) = standing,
            poll.round == reply.round, named == term.next else { return }
        poll.grant(from: member)
        standing = .preCandidate(poll)
        if poll.isWon(in: configuration) { campaign() }
    }

    mutating func receiveVoteReply(_ reply: VoteReply, from member: MemberID) {
        if reply.isGranted, overdueElection?.round == reply.round, let poll = overdueElection.take() { standing = .candidate(poll) }
        guard reply.isGranted, case .candidate(let poll) = standing, poll.round == reply.round else { return }
        tally(grantFrom: member)
    }

    private mutating func tally(grantFrom member: MemberID) {
        guard case .candidate(var poll) = standing else { return }
        poll.grant(from: member)
        standing = .candidate(poll)
        // Our own vote must be among the durable ones even when the others would suffice.
        if poll.isWon(in: configuration), poll.grants.contains(id) { becomeLeader() }
    }

    // MARK: Changing standing

    /// Moves to a newer term. Nothing held back for an older one is sent any more.
    mutating func enterTerm(_ newer: Term, vote: MemberID?) {
        stopLeading()
        forgetLeader()
        standing = .follower
        overdueElection = nil
        letGoOfUnwritten()
        setHardState(HardState(term: newer, vote: vote))
        disk.dropHeld(before: newer)
    }

    mutating func adopt(_ newer: Term) {
        if isLeader { output.events.append(.steppedDown(transfer != nil && isDiskStuck ? .diskStalled : .newerTerm, term: term)) }
        enterTerm(newer, vote: nil)
    }

    /// The sender leads this term. It is the only one (Raft §5.2, election safety).
    mutating func follow(_ member: MemberID) -> Bool {
        if isLeader || (leader != nil && leader != member) {
            stop(.twoLeaders(term: term, known: leader, other: member))
            return false
        }
        standing = .follower
        leader = member
        overdueElection = nil
        let followers = settings.followersTakeTurns ? configuration.voters.filter { $0 != member } : []
        clock.leaderHeard(place: followers.count { $0 < id }, among: followers.count)
        return true
    }

    /// Leaves office without a newer term.
    mutating func stepDown(_ reason: StepDownReason) {
        output.events.append(.steppedDown(reason, term: term))
        stopLeading()
        forgetLeader()
        standing = .follower
    }

    mutating func forgetLeader() {
        leader = nil
        clock.leaderLost()
        output.failedReads += forwardedReads.fail()
    }

    private mutating func stopLeading() {
        guard isLeader else { return }
        failReads()
        endTransfer(.leadershipLost)
        for snapshot in reign.snapshots.ready { output.snapshots.append(.release(snapshot.id)) }
        reign = Reign()
        clock.restart()  // it has stood still since the election
    }
}
