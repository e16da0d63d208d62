import Crypto
import HashTreeCollections
import JOSE
import Notation
import Tokens
import TrustStore

/// Checks every rule after each step of an `AuthorityHistory`.
struct AuthorityJudge {
    enum Rule {
        /// A certificate that an accepted CRL revokes permanently stays rejected, until removals are accepted.
        case serialStaysRevoked
        /// A revoked CA stays rejected under every certificate for its name and key, until that is undone.
        case authorityStaysRevoked
        /// Holds and the operator's revocations of clients are enforced, and a missing CRL lets no client in.
        case otherRevocations
        /// No valid client stops working, unless the command or the doctor said so beforehand.
        case lockouts
        /// The cluster accepts the commands that it should, and rejects the others.
        case commands
        /// Every list, plan, explanation and finding agrees with the verdict, on every member.
        case displays

        init(_ cause: AuthorityOracle.Cause) {
            switch cause {
            case .serialRevoked, .issuerCertificatesRevoked: self = .serialStaysRevoked
            case .authorityRevoked: self = .authorityStaysRevoked
            case .onHold, .revokedByOperator, .listNeverFetched, .newKeyWithoutList: self = .otherRevocations
            }
        }
    }

    enum Way {
        case tls, proxy
        /// A JWT that the cluster issued to the client, and one that the client signed.
        case issuedToken, signedToken
    }

    private struct Attempt: Hashable {
        let client: Int
        let way: Way
    }

    static let stepCount = 32
    private static let restartInterval = 8

    private(set) var history: AuthorityHistory
    /// The first violation of each rule.
    private(set) var violations: [Rule: String] = [:]
    private(set) var counts: [String: Int] = [:]
    private var accepted: Set<Attempt> = []
    /// For each CA, the last `acceptedUntil` that was checked.
    private var checkedEnds: [Int: Int64] = [:]
    private let paths = PathCache()

    private var oracle: AuthorityOracle { history.oracle }
    private var view: TokenView { history.cluster.view }

    init(seed: UInt64, renewals: AuthorityHistory.Renewals) throws {
        history = try AuthorityHistory(seed: seed, renewals: renewals)
        try check(step: 0, after: .warnings([]))
        for step in 1...Self.stepCount { try check(step: step, after: try history.step()) }
        counts.merge(history.counts, uniquingKeysWith: +)
    }

    private mutating func require(_ condition: Bool, rule: Rule, _ problem: @autoclosure () -> String) {
        guard !condition, violations[rule] == nil else { return }
        violations[rule] = "rule \(rule): \(problem())\n" + history.log.joined(separator: "\n")
    }

    /// Tokens and explanations cost many signatures. They are checked when a verdict changes, and for one more client.
    private mutating func check(step: Int, after announcement: AuthorityHistory.Announcement) throws {
        if let (rule, problem) = history.wrongResult { require(false, rule: rule, problem) }
        let member = step % Self.restartInterval == 0 ? try history.cluster.restartedView() : view
        for (position, client) in oracle.clients.enumerated() {
            let before = accepted
            for way in [Way.tls, .proxy] { try checkVerdict(on: client, way, after: announcement) }
            if client.hasEntry { checkLists(of: client, on: member, after: announcement) }
            guard accepted != before || position == step % oracle.clients.count else { continue }
            try checkOtherWays(of: client, on: member)
        }
        for facts in oracle.certificates where facts.isTrusted { checkStatus(of: facts, on: member) }
    }

    // MARK: Revocations and lockouts

    private mutating func checkVerdict(
        on client: AuthorityOracle.Client, _ way: Way, after announcement: AuthorityHistory.Announcement
    ) throws {
        let attempt = Attempt(client: client.serial, way: way)
        let isAccepted = try accepts(client, way)
        counts[isAccepted ? "accepted" : "rejected", default: 0] += 1
        for cause in oracle.causes(ofRejecting: client, sendsChain: way == .tls) {
            counts["\(cause)", default: 0] += 1
            require(!isAccepted, rule: Rule(cause), "\(client) is accepted by \(way), despite \(cause)")
        }
        require(
            isAccepted || !oracle.mustAccept(client), rule: .lockouts,
            "\(client) has a sound chain, but is rejected by \(way)")
        if !isAccepted, accepted.contains(attempt), oracle.isValid(client), !dependsOnOwnIntermediate(client, way),
            !oracle.hasHiddenDependence(client)
        {
            counts["stopped", default: 0] += 1
            require(
                isAnnounced(client, way, in: announcement), rule: .lockouts,
                "\(client) stopped working by \(way) after \(announcement)")
        }
        if isAccepted { accepted.insert(attempt) } else { accepted.remove(attempt) }
    }

    /// Whether the client sends an intermediate that is no longer valid, and of which the cluster has no record.
    private func dependsOnOwnIntermediate(_ client: AuthorityOracle.Client, _ way: Way) -> Bool {
        guard way == .tls, !client.hasEntry, let sent = client.sent.map({ oracle.certificates[$0] }), !sent.isTrusted
        else { return false }
        if oracle.trusted(sent.subject).isEmpty, oracle.isRevoked(sent.subject) { return true }
        return oracle.now >= sent.expiresAt || oracle.knowledge[sent.issuer].suspected.contains(sent.serial)
    }

    private func isAnnounced(
        _ client: AuthorityOracle.Client, _ way: Way, in announcement: AuthorityHistory.Announcement
    ) -> Bool {
        var names = client.hasEntry ? ["\"\(client.name)\"", " more are"] : ["CA \"ca\(client.issuer)-"]
        if way == .tls, !client.hasEntry, let sent = client.sent {
            names.append("CA \"ca\(oracle.certificates[sent].issuer)-")
        }
        switch announcement {
        case .warnings(let warnings):
            // A warning about some of a CA's clients counts only for those.
            var unrelated: [String] = []
            if oracle.certificates[client.issuedUnder].tool != .namingSerials { unrelated.append("serial number") }
            if way != .tls || client.sent == nil { unrelated.append("intermediate CAs") }
            if client.point == nil { unrelated.append("another distribution point") }
            let relevant = warnings.filter { text in
                text.contains(" rejected") && !unrelated.contains { text.contains($0) }
            }
            if way == .tls, !client.hasEntry, let namesake = oracle.namesakes[client.issuer],
                relevant.contains(where: { $0.hasPrefix("CA \"ca\(namesake)-") && $0.contains("with its subject") })
            {
                return true
            }
            let subjects = relevant.map { $0.prefix { $0 != ":" } }
            return subjects.contains { subject in names.contains { subject.contains($0) } }
        case .plans(let plans):
            let lines = plans.flatMap { $0.stops.map(\.summary) + $0.warnings }
            return lines.contains { line in names.contains { line.contains($0) } }
        case .doctor(let authorities):
            return !authorities.isDisjoint(with: oracle.ancestors(of: client.issuer))
        }
    }

    private func chain(of client: AuthorityOracle.Client) -> [Certificate] {
        client.sent.map { [history.certificate(oracle.certificates[$0].serial)] } ?? []
    }

    private func accepts(_ client: AuthorityOracle.Client, _ way: Way) throws -> Bool {
        let certificate = history.certificate(client.serial)
        let token: String
        switch way {
        case .tls: return view.refusal(of: certificate, sent: chain(of: client), at: oracle.now, paths: paths) == nil
        case .proxy: return view.refusal(of: certificate, at: oracle.now, paths: paths) == nil
        case .issuedToken:
            // A member issues no token to an expired certificate.
            guard oracle.now < client.expiresAt else { return false }
            let id = JSON.string(certificate.fingerprint)
            var claims: JSONObject = [
                "iss": "https://credence.test", "sub": id, "client_id": id, "jti": "model", "iat": .integer(oracle.now),
                "exp": .integer(oracle.now + 60),
            ]
            if !client.hasEntry {
                claims["client_certificate"] = AuthorityClient.claim(certificate, sent: [], in: view)
            }
            let header: JSON = ["alg": "ES256", "kid": .string(view.state.signingKeys.keys.joined())]
            token = try jwt(header, .object(claims), key: history.cluster.signingKey, .ecdsaP256SHA256)
        case .signedToken:
            token = try jwt(
                ["alg": "EdDSA"], ["sub": .string(certificate.fingerprint)], key: history.clientKey.key, .ed25519)
        }
        guard case .accepted = verdict(Array(token.utf8), view, now: oracle.now) else { return false }
        return true
    }

    /// The cluster's own minter would refuse to issue a token that members reject.
    private func jwt(_ header: JSON, _ claims: JSON, key: PrivateKey, _ algorithm: SignatureAlgorithm) throws -> String
    {
        let signed = Base64URL.encode(header.encoded()) + "." + Base64URL.encode(claims.encoded())
        return signed + "." + Base64URL.encode(try key.sign(Array(signed.utf8), algorithm: algorithm))
    }

    // MARK: Displays

    private func isAccepted(_ client: AuthorityOracle.Client, by way: Way) -> Bool {
        accepted.contains(Attempt(client: client.serial, way: way))
    }

    private mutating func checkOtherWays(of client: AuthorityOracle.Client, on member: TokenView) throws {
        let certificate = history.certificate(client.serial)
        let explanation = CertificateExplainer.explain(
            certificate, sent: chain(of: client), in: member, now: oracle.now)
        let passes = !explanation.steps.contains { $0.outcome == .fail }
        require(
            passes == isAccepted(client, by: .tls) && passes == (explanation.reason == nil), rule: .displays,
            "\(client) has \(explanation)")
        for way in client.hasEntry ? [Way.issuedToken, .signedToken] : [.issuedToken] {
            counts["tokens", default: 0] += 1
            require(
                try accepts(client, way) == isAccepted(client, by: .proxy), rule: .displays,
                "\(client) has another verdict by \(way)")
        }
    }

    private mutating func checkLists(
        of client: AuthorityOracle.Client, on member: TokenView, after announcement: AuthorityHistory.Announcement
    ) {
        let certificate = history.certificate(client.serial)
        let isAccepted = isAccepted(client, by: .tls)
        let item = AccessGraph(of: .holder(client.name), in: member, at: oracle.now).items.first
        require(
            (item?.standing == .works) == isAccepted, rule: .displays,
            "\(client) is listed as \(String(describing: item?.standing))")
        guard case .plans(let plans) = announcement, isAccepted else { return }
        for plan in plans {
            require(
                !plan.stops.contains { $0.id == certificate.fingerprint }, rule: .displays,
                "the plan stops \(client), which works")
            let issuers = oracle.trusted(client.issuer).map { history.certificate($0.serial).fingerprint }
            guard issuers.contains(plan.stops.first?.id ?? "") else { continue }
            require(
                plan.stillWorks.contains { $0.id == certificate.fingerprint }, rule: .displays,
                "the plan omits \(client), which works")
        }
    }

    private mutating func checkStatus(of facts: AuthorityOracle.AuthorityCertificate, on member: TokenView) {
        guard let status = history.cluster.status(of: history.certificate(facts.serial), in: member) else {
            return require(false, rule: .displays, "\(facts.name) is not listed")
        }
        let probe = history.probes[facts.subject]
        let isAccepted = view.refusal(of: probe, at: oracle.now, paths: paths) == nil
        let problem = "\(facts.name) accepts clients: \(isAccepted), but is \(status.standing) with \(status.problems)"
        require(status.acceptsClients == isAccepted, rule: .displays, problem)
        require(isAccepted || status.standing != .works, rule: .displays, problem)
        require(
            status.problems.contains { $0.detail.hasPrefix("its clients are rejected") } != isAccepted, rule: .displays,
            problem
        )
        require((status.acceptedUntil != nil) == isAccepted, rule: .displays, problem)
        if let until = status.acceptedUntil, checkedEnds.updateValue(until, forKey: facts.subject) != until {
            let endsThen = view.refusal(of: probe, at: until - 1) == nil && view.refusal(of: probe, at: until) != nil
            require(endsThen, rule: .displays, "the clients of \(facts.name) are not accepted exactly until \(until)")
        }
        let known = oracle.knowledge[facts.subject]
        require((status.list != nil) == known.hasActiveList, rule: .displays, "\(facts.name) has lost its CRL")
        require((status.source != nil) == known.hadURL, rule: .displays, "\(facts.name) has lost its CRL URL")
        if known.hadURL, !known.hasActiveList {
            require(
                status.problems.contains { $0.kind == .listMissing }, rule: .displays,
                "\(facts.name) lacks a CRL, but passes the doctor")
        }
        if isAccepted, known.needsNoList, oracle.hasCheckedNamesake(facts.subject) {
            counts["new keys", default: 0] += 1
            require(
                status.problems.contains { $0.kind.isAboutList }, rule: .otherRevocations,
                "\(facts.name) has a new key and no CRL, but passes the doctor")
        }
        if known.hasActiveList, known.scopes.count == 1, let delta = known.scopes[0].delta {
            counts["deltas", default: 0] += 1
            let isReported = status.problems.contains { $0.kind == .deltaMissing && $0.detail.contains("overdue") }
            require(
                isReported == (oracle.now >= delta.validity.upperBound), rule: .displays,
                "the delta CRL of \(facts.name) is misreported")
        }
        if let fetch = history.lastFetch, fetch.serial == facts.serial {
            require(
                status.problems.contains { $0.kind == .fetchFailed } == fetch.hasFailed, rule: .displays,
                "the fetch of \(facts.name) is misreported")
        }
    }
}
