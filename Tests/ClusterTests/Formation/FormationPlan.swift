import Notation

/// The cluster that an operator tries to form, and their mistakes.
struct FormationPlan: Equatable, CustomStringConvertible {
    enum Method: CaseIterable {
        /// `init`, then `serve --config`.
        case initialize
        /// `serve`, with `--join` on a joiner.
        case serveWithOption
        /// `serve`, with `CREDENCE_JOIN` on a joiner.
        case serveWithVariable
    }

    /// How the member on each host is set up.
    var methods: [Method]
    var mistakes: [FormationMistake]

    var hosts: Range<Int> { methods.indices }
    var voterCount: Int { hosts.count == 5 ? 5 : 3 }

    static func name(_ host: Int) -> String { "m\(host + 1)" }

    /// The mistake in the commands or files of a host. A host has at most one, in addition to its firewall.
    func setupMistake(on host: Int) -> FormationMistake? {
        mistakes.first { $0.host == host && $0.kind.category != .firewall }
    }

    /// Whether all members must join and the doctor must pass, because every pair of members still has a link.
    var isHarmless: Bool {
        mistakes.count <= 1 && mistakes.allSatisfy { $0.kind.isLikeNAT } && hosts.dropFirst().allSatisfy(canSendJoin)
    }

    var description: String {
        let setup = hosts.map { "\(Self.name($0)) \(methods[$0])" }.joined(separator: ", ")
        return "mistakes \(mistakes) with \(setup)"
    }
}

extension FormationPlan {
    init(seed: UInt64) {
        var random = SplitMix64(seed: seed)
        let hostCount = random.pick([3, 3, 3, 3, 3, 3, 3, 4, 4, 5])
        self.init(methods: (0..<hostCount).map { _ in random.pick(Method.allCases) }, mistakes: [])
        guard !seed.isMultiple(of: 10) else { return }
        // Consecutive seeds go through all kinds, and twice through those that can break a link or lock out a member.
        let allKinds = FormationMistake.Kind.allCases
        let kinds = allKinds + allKinds.filter { [.address, .firewall, .clone].contains($0.category) }
        let kind = kinds[Int(seed % UInt64(kinds.count))]
        repeat { mistakes = drawMistakes(startingWith: kind, using: &random) } while !isPossible
        for mistake in mistakes { chooseRequiredMethod(for: mistake) }
    }

    private func drawMistakes(
        startingWith kind: FormationMistake.Kind, using random: inout SplitMix64
    ) -> [FormationMistake] {
        enum Second { case nothing, sameKind, anyKind }
        let first = draw(kind, using: &random)
        // Most mistakes break a link only if both of its members have them.
        let choices: [Second] =
            kind.isLikeNAT ? [.nothing, .sameKind, .sameKind, .anyKind] : [.nothing, .nothing, .sameKind, .anyKind]
        switch random.pick(choices) {
        case .nothing:
            return [first]
        case .sameKind where kind == .connectionsBlocked:
            return [first, FormationMistake(kind: kind, host: first.other, other: first.host)]
        case .sameKind:
            var second = draw(kind, using: &random)
            while second.host == first.host { second = draw(kind, using: &random) }
            return [first, second]
        case .anyKind:
            return [first, draw(random.pick(FormationMistake.Kind.allCases), using: &random)]
        }
    }

    private func draw(_ kind: FormationMistake.Kind, using random: inout SplitMix64) -> FormationMistake {
        // A mistake on the first host usually prevents every join, so it is rare.
        let mayBeOnFirstHost = [.address, .firewall].contains(kind.category) && kind != .sharedAddress
        let joiners = Array(hosts.dropFirst())
        let isOnFirstHost = mayBeOnFirstHost && Int.random(in: 0..<16, using: &random) == 0
        let host = isOnFirstHost ? 0 : random.pick(joiners)
        guard kind.involvesOtherHost else { return FormationMistake(kind: kind, host: host) }
        let candidates: [Int] =
            switch kind.category {
            case .clone: Array(0..<host) + Array(1..<host)
            case .firewall: [0] + joiners + joiners
            default: [0] + hosts
            }
        return FormationMistake(kind: kind, host: host, other: random.pick(candidates.filter { $0 != host }))
    }

    private var isPossible: Bool {
        mistakes.allSatisfy { mistake in
            let category = mistake.kind.category
            let isOnlySetupMistake = category == .firewall || setupMistake(on: mistake.host) == mistake
            let isRepeated = mistakes.count { $0 == mistake } > 1
            guard isOnlySetupMistake, !isRepeated else { return false }
            switch category {
            case .address, .firewall: return true
            // A member cannot notice a cluster that it cannot reach, or lose data that it never had.
            case .missingToken, .lostData: return canSendJoin(mistake.host)
            case .clone:
                let originalCategory = setupMistake(on: mistake.other)?.kind.category
                let originalJoins = mistake.other == 0 || canSendJoin(mistake.other)
                return originalJoins && [nil, .address].contains(originalCategory)
            }
        }
    }

    private mutating func chooseRequiredMethod(for mistake: FormationMistake) {
        switch mistake.kind {
        case .cloneOfImage: methods[mistake.other] = .initialize
        case .lostData: methods[mistake.host] = .initialize
        case .emptyJoinVariable: methods[mistake.host] = .serveWithVariable
        default: break
        }
    }
}

extension SplitMix64 {
    mutating func pick<Element>(_ elements: [Element]) -> Element {
        elements[Int.random(in: elements.indices, using: &self)]
    }
}
