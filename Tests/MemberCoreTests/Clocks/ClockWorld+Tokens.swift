import Raft

@testable import MemberCore

/// Issues tokens, from members and from external issuers with correct clocks, and checks how members verify them.
extension ClockWorld {
    private enum Answer { case accepted, expired, revoked, unknownKey, unsure }

    func useTokens(_ running: [ClockMachine], _ time: Double) {
        let fresh = running.filter { $0.steady(at: time) - $0.provenAt < 5 }
        let lives: [Double] = [4, 10, 30, 3_600, 400 * 86_400]
        let life: Double = lives.randomElement(using: &random) ?? 4
        let subject = random.below(4)
        if random.below(10) < 3 {
            let issuedAt = time.rounded(.down)
            tokens.append(
                Token(
                    issuedAt: issuedAt, expiresAt: issuedAt + life, madeAt: time, life: life, subject: subject, key: nil
                ))
        } else if let maker = fresh.randomElement(using: &random), !isExcused(maker, time),
            let now = maker.now(at: time)
        {
            let issuedAt = (maker.isReleased ? max(now, maker.log - 5) : now).rounded(.down)
            tokens.append(
                Token(
                    issuedAt: issuedAt, expiresAt: issuedAt + life, madeAt: time, life: life, subject: subject, key: key
                ))
            if areMostRight(at: time), time > voidUntil, abs(issuedAt - time) > Self.tolerance {
                violations.insert("wrong date")
            }
        }
        for machine in fresh {
            for _ in 0..<min(3, tokens.count) { check(tokens[random.below(tokens.count)], by: machine, time) }
        }
    }

    private func answer(_ token: Token, by machine: ClockMachine, _ time: Double) -> Answer {
        guard let moments = machine.moments(at: time)?.map({ $0.rounded(.down) }), let latest = moments.first else {
            return .unsure
        }
        if let key = token.key, key != self.key { return .unknownKey }
        let over = moments.count { $0 >= token.expiresAt || token.issuedAt - 5 > $0 }
        guard over == 0 else { return over == moments.count ? .expired : .unsure }
        let isRevoked = revocations.contains { revocation in
            (revocation.subject == nil || revocation.subject == token.subject)
                && (token.issuedAt <= revocation.before || token.issuedAt > latest + 600)
        }
        return isRevoked ? .revoked : .accepted
    }

    private func check(_ token: Token, by machine: ClockMachine, _ time: Double) {
        let answer = answer(token, by: machine, time)
        judged()
        guard token.madeAt >= voidUntil, !isExcused(machine, time) else { return }
        // Revocations are stored in creation order.
        let revokedAt = revocations.last { $0.subject == nil || $0.subject == token.subject }?.madeAt ?? -.infinity
        if answer == .accepted {
            if time > token.madeAt + token.life + Self.tolerance { violations.insert("accepted after its end") }
            if token.madeAt < revokedAt { violations.insert("revocation weakened") }
            return
        }
        // A revocation may have been timestamped by a clock that was wrong by less than a minute.
        let reach = trouble == .back ? 62.0 : 2
        guard time <= token.madeAt + token.life - Self.tolerance,
            revokedAt < token.madeAt - reach, answer != .unknownKey
        else { return }
        guard machine.isRight(at: time), areMostRight(at: time), areMostRight(at: time - 0.3),
            time - machine.startedAt >= 2
        else { return }
        switch answer {
        case .revoked: violations.insert("locked out")
        case .expired: violations.insert("good token refused")
        // Earlier reports must have been correct too. If both members of a two-member cluster lost power, neither can
        // know which clock is correct.
        case .unsure
        where !(trouble == .dark && machines.count == 2)
            && (1...4).allSatisfy({ areMostRight(at: time - Double($0) / 4) }):
            violations.insert("unsure though it could know")
        case .accepted, .unknownKey, .unsure: break
        }
    }
}
