import Raft

/// Simulates full disks. As in the storage thread, only essential writes and the writes queued before them are
/// performed.
extension World {
    /// Returns true if nothing can be written now, and schedules a retry.
    func waitsForSpace(_ member: Member) throws(Violation) -> Bool {
        let disk = member.disk
        guard disk.fullUntil > now, !disk.queue.isEmpty, !disk.isStuck, disk.syncFailure == nil,
            disk.essentialCount == 0
        else { return false }
        timeline.add(
            .diskDone(slot: member.slot, run: runs[member.slot]), at: now + profile.settings.heartbeatTicks, now: now)
        guard !member.isToldOfFullDisk else { return true }
        member.isToldOfFullDisk = true
        reached.note(.diskFilled)
        tracer.note(now, member.slot, "has no space")
        try step(member, .diskFull(true))
        return true
    }

    /// Call this once all pending writes have completed.
    func noticeSpace(at member: Member) throws(Violation) {
        guard member.isUp, member.isToldOfFullDisk, member.disk.fullUntil <= now else { return }
        member.isToldOfFullDisk = false
        reached.note(.spaceFound)
        tracer.note(now, member.slot, "has space again")
        try step(member, .diskFull(false))
    }

    /// Checks L5: while all disks are full and a change is pending, every member can still read, even after the leader
    /// is lost. The cluster recovers once space is available.
    func fillAllDisks() throws(Violation) {
        for member in members {
            member.disk.fullUntil = .max
            member.disk.hasSpare = true
        }
        tracer.note(now, 0, "all disks are full")
        if let leader = members.last(where: \.isLeader) { try write(at: leader) }
        // A member that could still write the in-flight entries may become leader.
        for _ in 0..<6 * electionTicks { try advance() }
        if let leader = members.last(where: \.isLeader) {
            let term = leader.term
            try write(at: leader)
            for _ in 0..<3 * electionTicks { try advance() }
            guard leader.isLeader, leader.term == term else {
                throw Violation(
                    invariant: "L5", tick: now,
                    detail: "leader \(leader.slot) of term \(term) left office though nobody has space")
            }
        }
        try readOnFullDisks(within: 3 * electionTicks)
        reached.note(.servedOnFullDisks)
        if let leader = members.last(where: \.isLeader) {
            // If the other voters form a majority, the leader stays down until they have elected a new one.
            let others = leader.configuration.voters.filter {
                $0 != leader.id && members[$0.slot].isUp && isBound(members[$0.slot])
            }
            let isSpare = others.count >= leader.configuration.majority
            crash(leader, Fault.Crash(keptPermille: 0, downTicks: isSpare ? 1_000_000 : 3 * electionTicks))
            try readOnFullDisks(within: 20 * electionTicks)
            if !leader.isUp { leader.restartAt = now + 1 }
            for _ in 0..<4 * electionTicks { try advance() }
            try readOnFullDisks(within: 20 * electionTicks)
            reached.note(.electedOnFullDisks)
        }
        for member in members { member.disk.fullUntil = 0 }
        tracer.note(now, 0, "all disks have space again")
        try converge(within: 20 * electionTicks)
    }

    private func readOnFullDisks(within ticks: Int) throws(Violation) {
        let asked = now
        // Lagging members get extra time to receive the committed entries.
        guard try !readEverywhere(until: now + ticks + backlogTicks()) else { return }
        let state = members.map { "\($0.slot): \($0.process?.core.role.rawValue ?? "down") term \($0.term)" }
        throw Violation(
            invariant: "L5", tick: now,
            detail: "on full disks not everybody could read within \(now - asked) ticks: \(state)")
    }
}
