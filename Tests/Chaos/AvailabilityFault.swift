import Foundation

/// The faults in the table of docs/getting-started/concepts.md.
enum AvailabilityFault: String, CaseIterable {
    case leaderCrashes = "the leader crashes"
    case slowDisks = "syncs take 600 ms"
    case slowNetwork = "round trips take 800 ms"
    case leaderWakesLate = "the leader wakes 250 ms late"
    case verifiersWakeLate = "the verifiers wake 250 ms late"
    case allDisksStall = "all disks stall"
    case allDisksFill = "all disks are full"
    case leaderDiskStalls = "the leader's disk stalls"
    case followerDiskStalls = "a follower's disk stalls"
    case followerDiskFills = "a follower's disk is full"
    case verifierDisksStall = "the verifiers' disks stall"
    case verifierDisksFill = "the verifiers' disks are full"
    case followerLosesLink = "a follower loses its link to the leader"
    case verifiersLoseLink = "the verifiers lose their links to the leader"
    case dnsFails = "DNS fails"
    case majorityIsLost = "a majority of the voters is lost"
    case ephemeralStartsWithoutWrites = "an ephemeral verifier starts while writes fail"

    /// What the table says about a fault.
    enum Promise {
        /// Verification and writes continue, except on these members.
        case continues(except: [Int])
        /// Writes fail. Verification continues on the verifiers and on a majority of the voters.
        case onlyWritesFail
        case stops
        /// Writes fail, and this member accepts no token until they work again.
        case waitsForWrites(Int)
    }

    var needsRoot: Bool {
        [.allDisksFill, .followerDiskFills, .verifierDisksFill, .followerLosesLink, .verifiersLoseLink].contains(self)
    }

    func begin(in fleet: Fleet, _ delays: Delays, leader: Int, follower: Int) throws -> Promise {
        let all = Array(fleet.names.indices)
        func stall(_ slots: [Int]) throws { try delays.setSync(milliseconds: 36_000_000, of: slots) }
        func cutLinks(_ slots: [Int]) throws {
            for slot in slots {
                try fleet.network?.cut(from: leader, to: slot)
                try fleet.network?.cut(from: slot, to: leader)
            }
        }
        switch self {
        case .leaderCrashes: fleet.end(leader, by: SIGKILL)
        case .slowDisks: try delays.setSync(milliseconds: 600, of: all)
        case .slowNetwork: try delays.setRoundTrip(milliseconds: 800)
        case .leaderWakesLate: try delays.setWake(milliseconds: 250, of: [leader])
        case .verifiersWakeLate: try delays.setWake(milliseconds: 250, of: fleet.verifiers)
        case .allDisksStall:
            // Shared storage slows down first, so the stall finds the verifiers in the middle of a write.
            try delays.setSync(milliseconds: 300, of: all)
            Clock.pause(seconds: 2)
            try stall(all.reversed())
        case .allDisksFill: try SmallDisk.fill(all.map(fleet.data))
        case .leaderDiskStalls: try stall([leader])
        case .followerDiskStalls: try stall([follower])
        case .followerDiskFills: try SmallDisk.fill([fleet.data(follower)])
        case .verifierDisksStall: try stall(fleet.verifiers)
        case .verifierDisksFill: try SmallDisk.fill(fleet.verifiers.map(fleet.data))
        case .followerLosesLink: try cutLinks([follower])
        case .verifiersLoseLink: try cutLinks(fleet.verifiers)
        case .dnsFails:
            try delays.breakDNS()
            for slot in [follower, fleet.verifiers[0]] {
                fleet.end(slot, by: SIGKILL)
                try fleet.start(slot)
                try fleet.awaitReady(slot)
            }
        case .majorityIsLost: for slot in [leader, follower] { fleet.end(slot, by: SIGKILL) }
        case .ephemeralStartsWithoutWrites:
            try stall(all.filter { !fleet.verifiers.contains($0) })
            fleet.end(fleet.verifiers[1], by: SIGKILL)
            try fleet.start(fleet.verifiers[1])
        }
        return promise(leader: leader, follower: follower, ephemeral: fleet.verifiers[1])
    }

    private func promise(leader: Int, follower: Int, ephemeral: Int) -> Promise {
        switch self {
        case .leaderCrashes, .leaderDiskStalls: .continues(except: [leader])
        case .followerDiskStalls, .followerDiskFills: .continues(except: [follower])
        case .allDisksStall, .allDisksFill: .onlyWritesFail
        case .majorityIsLost: .stops
        case .ephemeralStartsWithoutWrites: .waitsForWrites(ephemeral)
        case .slowDisks, .slowNetwork, .verifierDisksStall, .verifierDisksFill, .followerLosesLink, .verifiersLoseLink,
            .dnsFails, .leaderWakesLate, .verifiersWakeLate:
            .continues(except: [])
        }
    }
}
