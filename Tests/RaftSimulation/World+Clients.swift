import Raft

/// Clients send requests to any member that believes it is the leader, and repeat them until one is answered.
/// Forwarding to the leader belongs to `MemberCore` and is covered by the member simulation.
extension World {
    static let clientsMax = 12

    func runClients() throws(Violation) {
        if !isHealed, clients.count < Self.clientsMax, clientDraw.chance(profile.clientPermille) {
            nextRequest += 1
            clients.append(ClientRequest(id: nextRequest))
        }
        for id in clients.filter({ $0.deadline <= now }).map(\.id) {
            let leaders = members.filter { $0.isLeader && $0.pausedUntil <= now && isBound($0) }
            guard let place = clients.firstIndex(where: { $0.id == id }), let leader = clientDraw.pick(leaders) else { continue }
            clients[place].attempts += 1
            if clients[place].attempts > 1 { reached.note(.requestRetried) }
            clients[place].deadline = now + electionTicks + clientDraw.int(in: 0...2 * electionTicks)
            try propose(clients[place], at: leader)
        }
    }

    private func propose(_ request: ClientRequest, at leader: Member) throws(Violation) {
        if let known = leader.machine.answer(to: request.id) {
            reached.note(.retryAnsweredFromState)
            return try answer(request.id, with: known, by: leader)
        }
        if !leader.taken.contains(request.id) { leader.taken.append(request.id) }
        // What it has appended in this term cannot get lost while it leads: the same again would only fill the log.
        let term = leader.term
        if leader.appended[request.id] == term, isHealed || profile.remembersOffers { return }
        let before = leader.lastIndex
        try step(leader, .propose(id: request.id, payload: request.payload))
        guard leader.isUp, leader.lastIndex > before else { return }
        leader.appended[request.id] = term
        #if CREDENCE_MUTANTS
        if mutant == .answersByIndexAlone { leader.awaitedByIndex[leader.lastIndex] = request.id }
        #endif
    }

    /// The member has applied the request; whoever waits for it there hears of it.
    func answerTaken(_ id: UInt64, at member: Member) throws(Violation) {
        guard let place = member.taken.firstIndex(of: id) else { return }
        member.taken.remove(at: place)
        try answer(id, with: member.machine.answer(to: id), by: member)
    }

    func answer(_ id: UInt64, with answer: UInt64?, by member: Member) throws(Violation) {
        guard let place = clients.firstIndex(where: { $0.id == id }) else { return }
        let request = clients.remove(at: place)
        try checker.answered(id, with: answer, by: member)
        if request.attempts > 1 { reached.note(.retryAnswered) }
    }
}
